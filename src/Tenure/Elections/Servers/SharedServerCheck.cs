using System.Diagnostics;

namespace Tenure;

/// <summary>
/// Reports an election and a fence that are meant to share a database, but reach different servers. That happens when a name moves
/// to a new primary while the former one stays up, and only some connections follow.
/// </summary>
internal sealed class SharedServerCheck(LeaderElection election, IServerProbe backend, IEnumerable<IServerProbe> fences) : IWorkloadMonitor
{
    public const string ServersDiffer = "servers_differ";

    /// <summary>The fences that are not known to be separate on purpose.</summary>
    private readonly List<IServerProbe> _fences = [.. fences];

    /// <summary>A fence stays here if its settings change later, because an election does not follow them.</summary>
    private readonly HashSet<IServerProbe> _shared = [];

    private volatile ElectionProblem? _problem;

    public IEnumerable<string> ProblemKinds => [ServersDiffer];

    public WorkloadStatus GetStatus() => new(_problem is { } problem ? [problem] : []);

    /// <summary>Ends with the cancellation, or when all fences have proved to be separate.</summary>
    public async Task WatchAsync(TimeSpan interval, CancellationToken stopping)
    {
        using Activity untraced = Untraced.Start();
        election.Health.SetMonitor(this);
        while (_fences.Count > 0)
        {
            // A failed request proves nothing, and the campaign or the work reports the outage.
            await CompareAsync(stopping).SuppressThrowing();
            await election.Runtime.DelayAsync(interval, stopping);
        }
    }

    public async Task CompareAsync(CancellationToken stopping)
    {
        ServerStatus? own = await ReadAsync(backend, stopping);
        if (own?.Place is null) _fences.Clear();
        if (own?.Identity is null) return;
        foreach (IServerProbe fence in _fences.ToArray())
        {
            ServerStatus? other = await ReadAsync(fence, stopping);
            if ((other?.Place, other?.User) == (own.Place, own.User) || other?.Identity == own.Identity) _shared.Add(fence);
            if (!_shared.Contains(fence))
            {
                _fences.Remove(fence);
            }
            else if (other?.Identity != own.Identity)
            {
                // One server that has restarted between the two requests has a new identity for the election too.
                bool isProven = other?.Identity is not null && (await ReadAsync(backend, stopping))?.Identity == own.Identity;
                if (isProven) Report(own, other!);
                return;
            }
        }

        if (_problem is not null) election.Context.LogFaultEnded(ServersDiffer);
        _problem = null;
    }

    private async Task<ServerStatus?> ReadAsync(IServerProbe probe, CancellationToken stopping)
    {
        try
        {
            return await election.Runtime.WithTimeoutAsync(ClockCheck.ProbeTimeout, probe.ReadServerAsync, stopping);
        }
        catch (TimeRefusedException)
        {
            return null;
        }
    }

    private void Report(ServerStatus own, ServerStatus other)
    {
        string details = $"the election and its fence should share {own.Place}, but reach different servers: the election has "
            + $"{own.Identity}, and the fence has {other.Identity}. Each server can have a leader. "
            + "Stop the former primary, or restart this replica";
        if (_problem is null) election.Context.LogFault(ServersDiffer, details);
        _problem = new ElectionProblem(ServersDiffer, details);
    }
}
