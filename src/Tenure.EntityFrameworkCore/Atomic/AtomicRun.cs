using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Runs an atomic job or a seed on the connection of its scope's context. As an execution strategy, it replaces those of all
/// contexts in the run's flow: it never retries, because only a new attempt has a new scope. It claims that it does, so that
/// EF Core compiles each query for a buffer, and a <see cref="StreamingReader"/> can free the connection inside <c>await foreach</c>.
/// </summary>
internal sealed class AtomicRun(DbContext owner) : ExecutionStrategy(owner, maxRetryCount: 0, TimeSpan.Zero)
{
    private volatile bool _hasEnded;

    public override bool RetriesOnFailure => true;

    public static async Task RunAsync(
        DbContext owner, WorkScope scope, Tick? tick, StepTransaction? step, Func<Task> work, CancellationToken lost)
    {
        IEffect run = scope.Context.Effect!;
        NearbyContexts.Of(run).Keep(owner);
        if (Providers.IsInMemory(owner.Database))
        {
            await RunInMemoryAsync(run, work, lost);
            return;
        }

        Participants all = run.Features.Get<Participants>();
        all.Setup = ConnectionFence.SessionSetupOf(owner);
        IRelationalConnection holder = owner.GetService<IRelationalConnection>();
        // The context's interceptors may choose the database, and the schema of the fence.
        bool wasClosed = await OpenAsync(owner, holder, lost);
        DbConnection connection = (holder.DbConnection as WorkConnection)?.Driver ?? holder.DbConnection;
        try
        {
            AtomicTransaction atomic = new(scope, connection, tick);
            await atomic.RunAsync(LendAndRunAsync, wasOpen: !wasClosed, step is null ? null : step.RunAsync, lost);
        }
        finally
        {
            foreach (Participant participant in all.Present.Keys) participant.Leave();
            if (all.Orphan is null) await holder.CloseAsync();
            if (wasClosed) await connection.CloseAsync();
            if (all.Orphan is not null) await connection.DisposeAsync();
        }

        // From here on, the owner opens and closes only its wrapper, like the other contexts.
        async Task LendAndRunAsync()
        {
            // A filter may have used contexts before.
            foreach (DbContext context in NearbyContexts.Of(run).All.Append(owner).Where(EntityFrameworkInternals.MayHaveConnection))
                JoinUnlessDisposed(context);
            if (wasClosed) await holder.CloseAsync();
            if (wasClosed && all.Setup is not "") await RepeatSetupAsync(holder, lost);
            AtomicRun strategy = new(owner);
            try
            {
                await strategy.ExecuteAsync(RunUnlessLostAsync);
            }
            finally
            {
                strategy._hasEnded = true;
            }
        }

        async Task RunUnlessLostAsync()
        {
            await work();
            // A save that a cancellation has ended is no cause for a refusal, which would end the attempts.
            lost.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Lets a context buffer its queries as its own execution strategy requires. Inside this strategy, a context's own denies that it
    /// retries. A pooled context would keep that for its requests.
    /// </summary>
    public static void RestoreBuffering(DbContext context)
    {
        ExecutionStrategy? outer = Current;
        Current = null;
        EntityFrameworkInternals.SetBuffering(context, context.GetService<IExecutionStrategy>().RetriesOnFailure);
        Current = outer;
    }

    /// <summary>Gives a task that has outlived its run the retries of its contexts back. Call it outside an async method.</summary>
    public static void LeaveIfEnded()
    {
        if (Current is AtomicRun { _hasEnded: true }) Current = null;
    }

    protected override bool ShouldRetryOn(Exception exception) => false;

    /// <summary>A test must fail as the run would in production.</summary>
    private static async Task RunInMemoryAsync(IEffect run, Func<Task> work, CancellationToken lost)
    {
        await work();
        lost.ThrowIfCancellationRequested();
        if (run.FindUnsaved!() is not { } context) return;
        throw new InvalidOperationException(
            $"An atomic job or a seed cannot leave changes unsaved in its {context}: {AtomicTransaction.SaveOrDiscard}");
    }

    private static async Task<bool> OpenAsync(DbContext owner, IRelationalConnection holder, CancellationToken lost)
    {
        ContextState? state = ContextFences.Of(owner)?.Find(owner)?.State;
        state?.IsOpeningAtomic = true;
        try
        {
            return await holder.OpenAsync(lost);
        }
        finally
        {
            state?.IsOpeningAtomic = false;
        }
    }

    /// <summary>The first opening preceded the run, whose session has not seen the statements of the interceptors.</summary>
    private static async Task RepeatSetupAsync(IRelationalConnection holder, CancellationToken lost)
    {
        await holder.OpenAsync(lost);
        await holder.CloseAsync();
    }

    private static void JoinUnlessDisposed(DbContext context)
    {
        try
        {
            Participant.Join(ContextFences.Of(context), context);
        }
        catch (ObjectDisposedException)
        {
            // EF Core has no other way to show that.
        }
    }
}
