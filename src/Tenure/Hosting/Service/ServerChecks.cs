namespace Tenure;

/// <summary>Runs the <see cref="ClockCheck"/> and the <see cref="SharedServerCheck"/> of a registration, with its fences.</summary>
internal sealed class ServerChecks
{
    /// <summary>A host with many elections compares each one's servers less often, so that its cost stays the same.</summary>
    private static readonly TimeSpan IntervalPerElection = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(15);

    private readonly HostedElection _hosted;
    private readonly IServerProbe[] _fences;

    public ServerChecks(HostedElection hosted)
    {
        _hosted = hosted;
        _fences = [.. hosted.Fences.OfType<IServerProbe>()];
        foreach ((int index, IServerProbe fence) in _fences.Index())
            hosted.Election.Clock.Add(_fences.Length == 1 ? "the fence's database" : $"the database of fence {index + 1}", fence);
    }

    public void Start(CancellationToken stopping)
    {
        LeaderElection election = _hosted.Election;
        election.Clock.Watch(election.Health, stopping);
        if (_fences is [] || election.Backend.Capabilities.Server is not { } backend) return;
        int elections = Registration.AllIn(_hosted.Services).Count;
        SharedServerCheck check = new(election, backend, _fences);
        _ = election.Runtime.Run(() => check.WatchAsync((elections * IntervalPerElection).AtLeast(MinInterval), stopping));
    }
}
