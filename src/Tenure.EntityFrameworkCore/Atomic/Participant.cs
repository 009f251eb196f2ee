using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>The contexts that are in a run's atomic transaction.</summary>
internal sealed class Participants
{
    public ConcurrentDictionary<Participant, bool> Present { get; } = [];

    /// <summary>The context that the session was last prepared for.</summary>
    public DbContextId Latest { get; set; }

    public void LeaveAll()
    {
        foreach (Participant participant in Present.Keys) participant.Leave();
    }
}

/// <summary>
/// A context that has the connection of an atomic run in place of its own, until it or the run ends. It joins at its first use,
/// because only then it has its tenant. The fence's other interceptors ignore it meanwhile.
/// </summary>
internal sealed class Participant(DbContext context, ContextState state, AtomicTransaction atomic, Participants all, DbConnection own)
{
    private readonly IRelationalConnection _connection = context.GetService<IRelationalConnection>();

    public AtomicTransaction Atomic => atomic;

    /// <summary>A context that uses the transaction of another writes for that one.</summary>
    private object Owner => (_connection.CurrentTransaction as SavepointTransaction)?.Nested.Owner ?? this;

    public static Participant? Of(DbContext? context) => ContextState.Find(context)?.Participant;

    /// <summary>The application may have given the context the container's connection, which must not be fenced twice.</summary>
    public static DbConnection DriverConnectionOf(DbContext context)
    {
        IRelationalConnection connection = context.GetService<IRelationalConnection>();
        if (connection.DbConnection is WorkConnection wrapper) EntityFrameworkInternals.ReplaceConnection(connection, wrapper.Driver);
        return connection.DbConnection;
    }

    /// <summary>Returns null unless the context is in an atomic run, and in its database.</summary>
    /// <param name="fences">Those of its class.</param>
    /// <param name="context">It is about to be used.</param>
    /// <param name="created">Its own connection, while EF Core creates that.</param>
    public static Participant? Join(ContextFences fences, DbContext? context, DbConnection? created = null)
    {
        if (Of(context) is { } joined) return joined;
        if (fences.Find(context) is not { } leader) return null;
        DbConnection own = created ?? DriverConnectionOf(context!);
        if (leader.State.Participant is { } atCreation) return atCreation;
        if (AtomicTransaction.Of(leader.Effect) is not { } atomic || !atomic.CanJoin(own)) return null;
        if (context!.Database.CurrentTransaction is not null) throw atomic.Refuse("use a context that has an earlier transaction");
        Participants all = leader.Effect!.Features.Get<Participants>();
        Participant participant = leader.State.Participant = new(context, leader.State, atomic, all, own);
        context.GetInfrastructure().GetRequiredService<ContextCleanup>().State = leader.State;
        all.Present[participant] = true;
        EntityFrameworkInternals.ReplaceConnection(participant._connection, atomic.Connection);
        // The run has ended meanwhile, and may have missed this context.
        if (!atomic.IsOpen) participant.Leave();
        return leader.State.Participant;
    }

    /// <summary>Gives the context its own connection back, before a pool hands it on or EF Core closes the run's.</summary>
    public void Leave()
    {
        lock (this)
        {
            if (!all.Present.TryRemove(this, out _)) return;
            _connection.CurrentTransaction?.Dispose();
            EntityFrameworkInternals.ReplaceConnection(_connection, own);
            state.Participant = null;
        }
    }

    public async Task<DbTransaction> BeginAsync(System.Data.IsolationLevel level, bool isAsync)
    {
        if (context.GetService<IRelationalTransactionFactory>() is not SavepointTransaction.Factory)
            throw atomic.Refuse($"use a context that replaces {nameof(IRelationalTransactionFactory)}");
        await PrepareSessionAsync(isAsync);
        return (await atomic.Savepoints.BeginAsync(this, atomic.Connection, level)).Driver;
    }

    public async Task EnterAsync(DbCommand command, CommandEventData eventData)
    {
        bool mayWrite = eventData.CommandSource != CommandSource.LinqQuery && Writes.MayWrite(command, eventData);
        if (mayWrite && eventData.CommandSource == CommandSource.Migrations) throw atomic.Refuse("change the schema with a migration");
        bool writes = mayWrite
            && (!Writes.IsRaw(eventData) || StatementText.Writes(command.CommandText, atomic.Provider.HasBackslashEscapes));
        await PrepareSessionAsync(eventData.IsAsync);
        await atomic.EnterAsync(command, Writes.CodeOf(command, eventData), writes ? Owner : null);
    }

    /// <summary>An interceptor may choose the tenant of each session, and the contexts of a run may have different ones.</summary>
    private async Task PrepareSessionAsync(bool isAsync)
    {
        if (all.Latest == context.ContextId) return;
        all.Latest = context.ContextId;
        if (!atomic.Provider.HasUsers || !ConnectionFence.HasSessionSetup(context)) return;
        IRelationalConnectionDiagnosticsLogger events = context.GetService<IRelationalConnectionDiagnosticsLogger>();
        if (isAsync) await events.ConnectionOpenedAsync(_connection, DateTimeOffset.UtcNow, TimeSpan.Zero);
        else events.ConnectionOpened(_connection, DateTimeOffset.UtcNow, TimeSpan.Zero);
    }
}
