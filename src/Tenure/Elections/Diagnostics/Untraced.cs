using System.Diagnostics;

namespace Tenure;

/// <summary>Keeps renewals and polls out of the application's traces.</summary>
/// <remarks>
/// Client libraries start a span for each request, so without a parent each renewal would be a trace of its own. The usual
/// sampler drops the children of a parent that is not sampled. Others, such as Aspire's <c>always_on</c>, ignore the parent.
/// OpenTelemetry's own suppression does not help either, because the instrumentation of Redis creates its spans later, on
/// another thread. So the parents' trace ids have a common prefix, and a listener drops the spans that have it.
/// </remarks>
internal static class Untraced
{
    private const string Name = "tenure.untraced";
    private const string ConnectionSetup = "Experimental.System.Net.Http.Connections.ConnectionSetup";
    private const int PrefixLength = 16;

    /// <summary>Whether the application has OpenTelemetry's SDK.</summary>
    public static readonly bool HasSampler = Type.GetType("OpenTelemetry.Sdk, OpenTelemetry") is not null;

    private static readonly string Prefix = ActivityTraceId.CreateRandom().ToHexString()[..PrefixLength];

    /// <summary>
    /// Whether the span that this thread left last was ours. <see cref="HttpClient"/> makes the setup of each connection a
    /// trace of its own: it clears the current span, and then starts the new one on the same thread.
    /// </summary>
    [ThreadStatic]
    private static bool _hasLeftOurs;

    static Untraced()
    {
        // A listener makes libraries prepare their spans, which would be wasted in a process without a sampler.
        if (!HasSampler) return;
        // Without a callback for sampling, it creates no span. It runs twice, because OpenTelemetry's may come before or after it.
        ActivitySource.AddActivityListener(
            new ActivityListener { ShouldListenTo = _ => true, ActivityStarted = OnStarted, ActivityStopped = DropIfOurs });
        Activity.CurrentChanged += (_, change) =>
        {
            if (change.Current is null) _hasLeftOurs = change.Previous is { } left && IsOurs(left);
        };
    }

    /// <summary>Starts a parent whose descendants are not recorded.</summary>
    public static Activity Start()
    {
        ActivityTraceId trace = ActivityTraceId.CreateFromString(
            string.Concat(Prefix, ActivityTraceId.CreateRandom().ToHexString().AsSpan(PrefixLength)));
        return new Activity(Name) { IsAllDataRequested = false }
            .SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.None)
            .Start();
    }

    /// <summary>
    /// Runs the application's code without recording its spans. That code may start a loop, which keeps the parent for ever,
    /// so the spans that begin after its end are recorded again.
    /// </summary>
    public static async Task<T> RunAsync<T>(Func<Task<T>> code)
    {
        using Activity parent = Start();
        try
        {
            return await code();
        }
        finally
        {
            parent.ActivityTraceFlags |= ActivityTraceFlags.Recorded;
        }
    }

    /// <summary>Keeps a span that has begun from the exporters. Processors that have seen its start still see its end.</summary>
    public static void Drop(Activity span) => span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;

    private static void OnStarted(Activity span)
    {
        if (span.OperationName == ConnectionSetup && _hasLeftOurs) span.SetCustomProperty(Name, Name);
        DropIfOurs(span);
    }

    private static void DropIfOurs(Activity span)
    {
        if (span.OperationName != Name && IsOurs(span)) Drop(span);
    }

    private static bool IsOurs(Activity span)
    {
        Activity root = span;
        while (root.Parent is { } parent) root = parent;
        if (root.OperationName == ConnectionSetup) return root.GetCustomProperty(Name) is not null;
        return span.TraceId.ToHexString().StartsWith(Prefix, StringComparison.Ordinal)
            && root is not { OperationName: Name, Recorded: true };
    }
}
