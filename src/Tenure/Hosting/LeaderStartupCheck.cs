using Microsoft.Extensions.DependencyInjection;
using Tenure.Groups;

namespace Tenure;

/// <summary>Finds at a host's startup what would make every leadership of an election fail.</summary>
internal static class LeaderStartupCheck
{
    /// <summary>A resource that is down must not delay the host. Each leadership checks its fences again.</summary>
    private static readonly TimeSpan FenceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Without a coordination service, each machine would have a leader, and their tokens would compete at one fence.</summary>
    /// <exception cref="BrokenOptionsException">The election has a fence and names no service.</exception>
    public static void CheckBackend(string election, IServiceProvider services)
    {
        bool hasBackend = services.GetService<InMemoryOverride>() is not null
            || services.GetKeyedService<IElectionBackend>(election) is not null;
        if (hasBackend || !services.FencesOf(election).Any()) return;
        throw new BrokenOptionsException(election, typeof(LeaderElectionOptions), [
            $"Election '{election}' has a fence but no coordination service. Call UsePostgres, UseEtcd or another; "
            + "or UseLocal() for one machine."]);
    }

    /// <exception cref="BrokenOptionsException">A work cannot be created.</exception>
    public static void CheckWorks(string election, IEnumerable<Func<IServiceProvider, string?>?> checks, IServiceProvider services)
    {
        string[] problems = [.. checks.Select(check => check?.Invoke(services))
            .Append(WorkServices.Of(services, election).CheckContainer()).OfType<string>()
            .Select(problem => $"Election '{election}': {problem}")];
        if (problems.Length > 0) throw new BrokenOptionsException(election, typeof(LeaderElectionOptions), problems);
    }

    /// <exception cref="UnfitFenceException">The fence does not exist, is damaged or belongs to another election.</exception>
    public static async Task CheckFenceAsync(string election, IFence fence, IServiceProvider services, CancellationToken cancellationToken)
    {
        if (fence is IGroupFence && services.GetKeyedService<HostedGroup>(election) is null)
        {
            throw new UnfitFenceException(
                FenceProblem.WrongScope,
                $"Election '{election}': its fence is for the partitions of a group, and would refuse every token. "
                + "Give WithFence a fence that is not from ForGroup.");
        }

        if (await TryGetStatusAsync(election, fence, cancellationToken) is not { } status) return;
        if (status.Scope != election)
        {
            throw new UnfitFenceException(
                FenceProblem.WrongScope,
                $"Election '{election}': its fence is for the election '{status.Scope}', and would refuse every token. "
                + $"Give WithFence a fence for '{election}'.");
        }

        // A test's database may outlive the tokens in memory.
        if (status.Highest is { } highest) services.GetService<InMemoryOverride>()?.Elections.Of(election).Lift(highest.Number);
    }

    private static async Task<FenceStatus?> TryGetStatusAsync(string election, IFence fence, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(FenceTimeout);
        try
        {
            return await fence.GetStatusAsync(timeout.Token).WaitAsync(timeout.Token);
        }
        catch (FenceException exception)
            when (exception.Problem is FenceProblem.NotProvisioned or FenceProblem.Damaged or FenceProblem.WrongScope)
        {
            throw new UnfitFenceException(exception.Problem, $"Election '{election}': {exception.Message}");
        }
        catch (Exception exception) when (exception is not (ArgumentException or NotSupportedException)
            && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
