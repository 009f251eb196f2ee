using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Finds at a host's startup what would make every leadership of an election fail.</summary>
internal static class StartupChecks
{
    /// <summary>A resource that is down must not delay the host. Each leadership checks its fences again.</summary>
    private static readonly TimeSpan FenceTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MigrationPollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A fence needs a backend even in Development, because the tokens of each machine's leader would compete at it.</summary>
    /// <exception cref="BrokenOptionsException">The election has a fence and names no service.</exception>
    public static void CheckBackend(HostedElection hosted)
    {
        bool hasBackend = hosted.Services.GetService<BackendOverride>() is not null
            || hosted.Services.GetKeyedService<IElectionBackend>(hosted.Name) is not null;
        if (!hasBackend && hosted.Registration.HasFence) throw NoBackend(hosted.Name);
    }

    public static BrokenOptionsException NoBackend(string election) => new(election, typeof(LeaderElectionOptions), [
        $"Election '{election}' has no backend, so each machine would elect its own leader: call UseSql, UsePostgres (package "
        + "Tenure.Postgres), UseEtcd (package Tenure.Etcd) or another backend, or UseLocal() if all replicas share one machine."]);

    /// <exception cref="BrokenOptionsException">A work cannot be created.</exception>
    public static void CheckWorkload(HostedElection hosted)
    {
        string election = hosted.Name;
        IEnumerable<string?> ofFilters = hosted.Registration.Filters.Select(filter => filter.Problem?.Invoke(hosted));
        IEnumerable<string> ofWorkload = hosted.Registration.Workload?.StartupProblems(hosted) ?? [];
        string? ofObserver = hosted.Registration is { ObservesOnly: true, Workload: { } other and not LeaderWorkload }
            ? $"ObserveOnly is for a leader, but this is {other.Description}. Leave out that work, or call it for other names."
            : null;
        string?[] found = [.. ofWorkload, .. ofFilters, ofObserver, hosted.WorkServices.CheckContainer()];
        string[] problems = [.. found.OfType<string>().Select(problem => $"Election '{election}': {problem}")];
        if (problems.Length > 0) throw new BrokenOptionsException(election, typeof(LeaderElectionOptions), problems);
    }

    /// <exception cref="UnfitFenceException">The fence does not exist, is damaged or belongs to another election.</exception>
    public static async Task CheckFenceAsync(HostedElection hosted, string election, IFence fence, CancellationToken cancellationToken)
    {
        if (fence is IGroupFence && !hosted.Registration.HasPartitions)
        {
            throw new UnfitFenceException(
                FenceProblem.WrongScope,
                $"Election '{election}': its fence is for the partitions of a group, and would refuse every token. "
                + "Give WithFence a fence that is not from ForGroup.");
        }

        if (election == hosted.Name && hosted.Registration.Workload?.ProblemOf(fence) is { } problem)
            throw new UnfitFenceException(FenceProblem.WrongScope, $"Election '{election}': {problem}");

        if (await WaitForStatusAsync(hosted, election, fence, cancellationToken) is not { } status) return;
        if (status.Scope != election)
        {
            throw new UnfitFenceException(
                FenceProblem.WrongScope,
                $"Election '{election}': its fence is for the election '{status.Scope}', and would refuse every token. "
                + $"Give WithFence a fence for '{election}'.");
        }

        // A test's database may outlive the tokens in memory.
        if (hosted.Services.GetService<BackendOverride>() is not { } backend) return;
        if (status.Highest is { } highest) backend.LiftTokens(election, highest.Number);
        if (fence is not IMultiElectionFence shared || hosted.Registration.HasPartitions) return;
        foreach (FencingToken token in await shared.ListTokensAsync(cancellationToken))
            backend.LiftTokens(token.Scope, token.Number);
    }

    /// <summary>
    /// Reads a fence's status, and waits for a missing fence while a service runs that may create it. The host does not wait for a
    /// <see cref="BackgroundService"/>, which may be the migration that creates the fence.
    /// </summary>
    private static async Task<FenceStatus?> WaitForStatusAsync(
        HostedElection hosted, string election, IFence fence, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            string[] running =
                [.. hosted.Services.GetServices<IHostedService>().Where(MayMigrate).Select(each => each.GetType().DisplayName())];
            try
            {
                return await TryGetStatusAsync(hosted, election, fence, cancellationToken);
            }
            catch (UnfitFenceException exception) when (
                exception.Problem == FenceProblem.NotProvisioned && running is not [] && Stopwatch.GetElapsedTime(began) < MigrationTimeout)
            {
                if (isFirst) hosted.Logger.FenceAwaited(election, MigrationTimeout, string.Join(" or ", running), exception.Message);
                hosted.Services.GetRequiredService<StartupGate>().Delay();
                await Task.Delay(MigrationPollInterval, cancellationToken);
            }
        }

        static bool MayMigrate(IHostedService service) =>
            service is BackgroundService { ExecuteTask.IsCompleted: false } and not WorkloadService;
    }

    private static async Task<FenceStatus?> TryGetStatusAsync(
        HostedElection hosted, string election, IFence fence, CancellationToken cancellationToken)
    {
        // The fence may block before its first await, or in a callback of its token.
        CancellationTokenSource abandoned = new();
        Task<FenceStatus> check = Task.Run(async () => await fence.GetStatusAsync(abandoned.Token), cancellationToken);
        try
        {
            return await check.WaitAsync(FenceTimeout, cancellationToken);
        }
        catch (TimeoutException) when (!check.IsCompleted)
        {
            hosted.Logger.FenceUnchecked(election, fence.GetType().DisplayName(), FenceTimeout);
            return null;
        }
        catch (FenceException exception) when (exception is UnfitFenceException
            || exception.Problem is FenceProblem.NotProvisioned or FenceProblem.Damaged or FenceProblem.WrongScope)
        {
            throw new UnfitFenceException(exception.Problem, $"Election '{election}': {exception.Message}");
        }
        catch (Exception exception) when (exception is not (ArgumentException or NotSupportedException)
            && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (!check.IsCompleted) _ = abandoned.CancelAsync();
        }
    }
}
