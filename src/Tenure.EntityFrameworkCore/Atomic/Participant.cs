using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>The contexts that an atomic run is using.</summary>
internal sealed class Participants
{
    public ConcurrentDictionary<Participant, bool> Present { get; } = [];

    /// <summary>The <see cref="ConnectionFence.SessionSetupOf"/> of the run's own context.</summary>
    public string Setup { get; set; } = "";

    /// <summary>The run's connection, if the context that owned it has ended before the run.</summary>
    public DbConnection? Orphan { get; set; }
}

/// <summary>
/// A context of an atomic run. From its first use until it or the run ends, its connection is a <see cref="WorkConnection"/>, so
/// that nothing in EF Core or the application reaches the real transaction. The fence's interceptors ignore it meanwhile.
/// </summary>
internal sealed class Participant(IRelationalConnection holder, ContextState state, Participants all, WorkConnection connection)
{
    public WorkConnection Connection => connection;

    /// <summary>SQLite's settings cannot change in a transaction, and the run's own context has made the same before it.</summary>
    public bool SkipsSetup => all.Setup != "" && connection.Atomic is { Provider.HasUsers: false };

    public static Participant? Of(DbContext? context) => ContextState.Find(context)?.Participant;

    /// <summary>Returns null outside an atomic run, and there removes a wrapper, or the context would be fenced twice.</summary>
    /// <param name="fences">Those of its class, if it has any.</param>
    /// <param name="context">It is about to be used.</param>
    /// <param name="created">Its own connection, while EF Core creates that.</param>
    public static Participant? Join(ContextFences? fences, DbContext? context, DbConnection? created = null)
    {
        if (fences?.Find(context, ignoresSuppression: true) is not { } leader) return Of(context);
        IRelationalConnection holder = context!.GetService<IRelationalConnection>();
        DbConnection own = created ?? holder.DbConnection;
        if (leader.State.Participant is { } atCreation) return atCreation;
        AtomicTransaction? atomic = AtomicTransaction.Of(leader.Effect);
        // What the run has got before Leadership.Suppress() stays in it.
        if (atomic is not { IsOpen: true } || (RunFlow.IsSuppressed && leader.State.Origin.Run != atomic.Run))
        {
            if (own is WorkConnection { Atomic: null } given) EntityFrameworkInternals.ReplaceConnection(holder, given.Driver);
            return null;
        }

        if (holder.CurrentTransaction is not null) throw atomic.Refuse("use a context that has an earlier transaction");
        Participants all = leader.Effect!.Features.Get<Participants>();
        WorkConnection wrapper = own as WorkConnection ?? (leader.State.Shared?.Driver == own ? leader.State.Shared : atomic.Wrap(own));
        string setup = ConnectionFence.SessionSetupOf(context!);
        if (setup != "" && setup != all.Setup && wrapper.Atomic is not null)
            throw atomic.Refuse($"use a {context!.GetType().DisplayName()} whose session {setup} prepares, unlike that of its own context");
        Participant participant = leader.State.Participant = new(holder, leader.State, all, wrapper);
        context!.GetInfrastructure().GetRequiredService<ContextCleanup>().State = leader.State;
        all.Present[participant] = true;
        EntityFrameworkInternals.ReplaceConnection(holder, wrapper);
        AtomicRun.RestoreBuffering(context!);
        return participant;
    }

    /// <summary>EF Core counts an opening only after the last interceptor has prepared the session.</summary>
    public void OnOpening()
    {
        (int openings, long closes) = (EntityFrameworkInternals.CountOpenings(holder), connection.Closes);
        connection.IsPreparing = () => connection.Closes == closes && EntityFrameworkInternals.CountOpenings(holder) == openings;
    }

    /// <summary>Gives the context its own connection back, before a pool hands it on.</summary>
    public void Leave()
    {
        lock (this)
        {
            if (!all.Present.TryRemove(this, out _)) return;
            holder.CurrentTransaction?.Dispose();
            // The context would close the run's session, or take it into a pool. It creates another connection if it needs one.
            bool isOrphan = connection.Atomic?.Connection == connection.Driver && EntityFrameworkInternals.OwnsConnection(holder);
            if (isOrphan) all.Orphan = connection.Driver;
            EntityFrameworkInternals.ReplaceConnection(holder, isOrphan ? null : connection.Driver);
            state.Participant = null;
        }
    }
}
