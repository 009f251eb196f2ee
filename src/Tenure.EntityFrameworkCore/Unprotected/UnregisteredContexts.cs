using System.Data;
using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Fences the sessions of contexts that a work uses without the container's options, and applies the <see cref="WriteCheck"/> to them.
/// They have none of our interceptors, so only EF Core's diagnostic events show their connections and commands.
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
        if (value.Name == DbLoggerCategory.Name) value.Subscribe(this, IsWanted);
    }

    /// <summary>It also receives the events that other subscribers have asked for.</summary>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (!IsWanted(value.Key) || RunContext.Current?.Services?.HasBinding != true) return;
        if (value.Value is not DbContextEventData { Context: { } context } || ContextFences.Of(context) is not null) return;
        if (value.Value is CommandEventData eventData && WriteCheck.For(eventData.Command, eventData, leader: null) is { } check)
            Synchronously.Run(() => check.RunAsync(CancellationToken.None));
        DbConnection? connection = (value.Value as ConnectionCreatedEventData)?.Connection
            ?? (value.Value as ConnectionEventData)?.Connection;
        connection?.StateChange -= OnStateChange;
        connection?.StateChange += OnStateChange;
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>The run of the calling code, if it has contexts, and its writes need a fence.</summary>
    private static RunContext? Caller => RunContext.Current is { Services.HasBinding: true } run && !RunFlow.IsExempt ? run : null;

    /// <summary>Dapper opens a connection without an event of EF Core, and a pooled context has created its own earlier.</summary>
    private static bool IsWanted(string name) => name == RelationalEventId.CommandExecuting.Name
        || name == RelationalEventId.ConnectionCreated.Name || name == RelationalEventId.ConnectionOpening.Name;

    private static void OnStateChange(object sender, StateChangeEventArgs change)
    {
        DbConnection connection = (DbConnection)sender;
        if (change.CurrentState != ConnectionState.Open || Caller is not { Token: var token } run) return;
        SqlProvider? provider = SqlProviders.Find(connection);
        if (provider is null || provider.IsExperimental || (provider.Enlists && SessionFence.IsInScope)) return;
        if (FencedConnection.Find(connection) is { IsOpeningFenced: true } or { Working: not null }) return;
        if (FencedContexts.Of(run.Services!)?.FenceAt(connection, provider, run) is not { } fence) return;
        try
        {
            // In a tenant's own database, this may be the leadership's first connection.
            if (!fence.HasRaised(connection, token))
                Synchronously.Run(() => fence.TryRaiseAsync(connection, token, createsTables: true, CancellationToken.None));
            Synchronously.Run(() => SessionFence.AddAsync(
                fence.Row(connection, token), run, () => Caller?.Token == token, willRemove: false, CancellationToken.None));
        }
        catch
        {
            provider.UndoOpen(connection);
            throw;
        }
    }
}
