using System.Globalization;
using Microsoft.Extensions.Logging;
using Tenure.Simulator.Clocks;

namespace Tenure.Simulator.Audits;

/// <summary>Collects one replica's warnings and errors about jobs, as a log service would.</summary>
internal sealed class ReplicaLog(Shop shop, string replica) : ILogger
{
    private const int JobUnavailable = 341;
    private const int LeftDuringRun = 349;
    private const string NoRetry = "will not be retried";

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // The dispatcher catches every exception, and logs those that are not the store's.
        if (eventId.Id == JobUnavailable && exception is not null) shop.World.Report("invariant", exception.ToString());
        if (!IsEnabled(logLevel) || state is not IEnumerable<KeyValuePair<string, object?>> pairs) return;

        shop.World.Narrate($"{replica} logs {eventId.Id}: {formatter(state, exception)}");
        Dictionary<string, object?> fields = new(pairs);
        if ((fields.GetValueOrDefault("Job") ?? fields.GetValueOrDefault("Election")) is not string job) return;
        TimeSpan? tick = fields.GetValueOrDefault("Tick") is string text
            ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture) - SimulatedTime.Origin
            : null;
        bool isFinal = eventId.Id == LeftDuringRun
            || (fields.GetValueOrDefault("Outlook") is string outlook && outlook.StartsWith(NoRetry, StringComparison.Ordinal));
        shop.Log.Add(new(shop.Now, eventId.Id, job, tick, isFinal));
    }
}

/// <summary>A warning or an error.</summary>
/// <param name="IsFinal">Whether it says that its tick gets no further attempt.</param>
internal sealed record LogLine(TimeSpan At, int Event, string Job, TimeSpan? Tick, bool IsFinal)
{
    /// <summary>A tenant has left, and its ticks from this one on stay undone.</summary>
    public const int TicksAbandoned = 348;

    /// <summary>A new schedule gives a calendar period a second tick.</summary>
    public const int PeriodRepeated = 326;

    public bool IsAbout(JobFacts job) => Job == job.Name || Job == Release.SecondName(job.Name);
}
