using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure;
using Tenure.EntityFrameworkCore;
using Tenure.Startup;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds startup steps that write through a <see cref="DbContext"/>.</summary>
public static class EntityFrameworkStartupExtensions
{
    /// <summary>
    /// Runs a seed or a backfill in one fenced transaction before the host starts, as <c>RunAtStartup</c> does. The transaction
    /// also stores the version, so the step has one effect for it, even if its replica dies or is paused.
    /// </summary>
    /// <typeparam name="TContext">A context that the election fences.</typeparam>
    /// <param name="builder">The election or the job set.</param>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="version">Change it to run the step again.</param>
    /// <param name="step">Writes with the context, as in <c>ExecuteFencedAsync</c>. Its changes are saved when it returns.</param>
    /// <param name="waitTimeout">How long this replica waits for its turn; by default ten minutes. It does not limit the step.</param>
    /// <exception cref="ArgumentException">An argument is not valid, or the name was added before.</exception>
    public static LeaderElectionBuilder ExecuteOnceAtStartup<TContext>(
        this LeaderElectionBuilder builder,
        string name,
        string version,
        Func<TContext, CancellationToken, Task> step,
        TimeSpan? waitTimeout = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(step);
        return builder.ExecuteOnceAtStartup<TContext>(name, version, (_, context, token) => step(context, token), waitTimeout);
    }

    /// <inheritdoc cref="ExecuteOnceAtStartup{TContext}(LeaderElectionBuilder, string, string, Func{TContext, CancellationToken, Task}, TimeSpan?)"/>
    /// <remarks>The step also gets the services of the context's scope, such as a repository that writes with it.</remarks>
    public static LeaderElectionBuilder ExecuteOnceAtStartup<TContext>(
        this LeaderElectionBuilder builder,
        string name,
        string version,
        Func<IServiceProvider, TContext, CancellationToken, Task> step,
        TimeSpan? waitTimeout = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(step);
        return builder.Add(new DataStep(builder.Name, name, version, waitTimeout) { FindFence = FindFence<TContext>, RunAsync = RunAsync });

        Task RunAsync(WorkScope services, StepTransaction once, CancellationToken lost)
        {
            TContext context = services.GetRequiredService<TContext>();
            if (Providers.IsInMemory(context.Database)) return RunAndSaveAsync();
            SqlFence fence = FenceOf<TContext>(once.Hosted);
            return context.Database.ExecuteFencedAsync(
                _ => once.RunAsync(fence, context.Database.CurrentTransaction!.GetDbTransaction(), RunAndSaveAsync, lost), lost);

            async Task RunAndSaveAsync()
            {
                await CaughtErrors.RunAsync(() => step(services.ServiceProvider, context, lost), ExplainSecondTransaction);
                await context.SaveChangesAsync(lost);
            }
        }
    }

    private static string? ExplainSecondTransaction(Exception error) =>
        error is InvalidOperationException && ContextTransaction.ConflictsWithOuterTransaction(error)
            ? $"{nameof(ExecuteOnceAtStartup)} begins and commits the transaction, so remove the step's own."
            : null;

    /// <summary>With <c>FenceDatabase</c>, the host's fence may be that of another context.</summary>
    private static DbContextFence<TContext>? FindFence<TContext>(HostedElection hosted)
        where TContext : DbContext
    {
        SqlFence fence = FenceOf<TContext>(hosted);
        return hosted.RegisteredFences.OfType<IDatabaseFence>().Any() ? new(hosted.Services, fence) : null;
    }

    private static SqlFence FenceOf<TContext>(HostedElection hosted) =>
        hosted.Services.GetService<FencedContexts>()?.FenceOf(hosted.Name, typeof(TContext))
        ?? throw new InvalidOperationException($"{nameof(ExecuteOnceAtStartup)} needs FenceDbContext<{typeof(TContext).DisplayName()}>().");
}
