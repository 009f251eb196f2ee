using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Applies the <see cref="WriteCheck"/> to contexts that a work creates without the container's options. They have none of
/// our interceptors, so only EF Core's diagnostic events show their commands.
/// </summary>
internal sealed class UnregisteredContexts : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    /// <summary>One for the process, like EF Core's listeners. It refers to no host.</summary>
    private static readonly Lazy<IDisposable> Subscription =
        new(() => DiagnosticListener.AllListeners.Subscribe(new UnregisteredContexts()));

    public static void Watch() => _ = Subscription.Value;

    public void OnNext(DiagnosticListener value)
    {
        // A pooled context remembers a "no" for a second, so this must not depend on the caller.
        if (value.Name == DbLoggerCategory.Name) value.Subscribe(this, name => name == RelationalEventId.CommandExecuting.Name);
    }

    /// <summary>It also receives the events that other subscribers have asked for.</summary>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (!IsCommandOfWork(value.Key) || value.Value is not CommandEventData { Context: { } context } eventData) return;
        if (ContextFences.Of(context) is null && WriteCheck.For(eventData.Command, eventData, leader: null) is { } check)
            Synchronously.Run(() => check.RunAsync(CancellationToken.None));
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static bool IsCommandOfWork(string name) => name == RelationalEventId.CommandExecuting.Name
        && Leadership.Current is { } leadership && WorkServices.Of(leadership.Token)?.HasBinding == true;
}
