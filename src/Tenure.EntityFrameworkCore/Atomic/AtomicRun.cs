using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Runs an atomic job or a seed on the connection of its scope's context. As an execution strategy, it replaces those of all
/// contexts in the run's flow: it never retries, because only a new attempt has a new scope. It claims that it does, so that
/// EF Core buffers each query, and frees the connection for a handler inside <c>await foreach</c>.
/// </summary>
internal sealed class AtomicRun(DbContext owner) : ExecutionStrategy(owner, maxRetryCount: 0, TimeSpan.Zero)
{
    public override bool RetriesOnFailure => true;

    public static async Task RunAsync(
        DbContext owner, WorkScope scope, Tick? tick, StepTransaction? step, Func<Task> work, CancellationToken lost)
    {
        IEffect run = WorkConnection.EffectOf(scope)!;
        if (Providers.IsInMemory(owner.Database))
        {
            await RunAndSaveAsync();
            return;
        }

        AtomicTransaction atomic = new(scope, Participant.DriverConnectionOf(owner), tick);
        // The owner's interceptors prepare the session when it opens the connection.
        run.Features.Get<Participants>().Latest = owner.ContextId;
        IRelationalConnection connection = owner.GetService<IRelationalConnection>();
        await connection.OpenAsync(lost);
        try
        {
            await atomic.RunAsync(() => new AtomicRun(owner).ExecuteAsync(RunAndSaveAsync), step is null ? null : step.RunAsync, lost);
        }
        finally
        {
            run.Features.Get<Participants>().LeaveAll();
            await connection.CloseAsync();
        }

        // A tick that commits without its changes would never run again.
        async Task RunAndSaveAsync()
        {
            await work();
            foreach (DbContext context in NearbyContexts.Of(run).All.Append(owner).Distinct().Where(NearbyContexts.HasState).ToList())
            {
                if (context == owner || scope.GetService(context.GetType()) == context) await context.SaveChangesAsync(lost);
            }
        }
    }

    protected override bool ShouldRetryOn(Exception exception) => false;
}
