using Tenure.Protocols.Groups;
using Tenure.Simulator.Checkers;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Groups;

/// <summary>Checks the safety of a group from what its work does, with models of a fenced database and of replicas.</summary>
internal sealed class OwnerChecker(RecordWorld world)
{
    /// <summary>A late write, three leases without a read, the drain timeout and one more lease, with a margin.</summary>
    private static readonly TimeSpan MaxOverlapAfterLoss = TimeSpan.FromSeconds(35);

    private readonly List<WorkRun> _runs = [];
    private readonly List<WorkRun> _requests = [];
    private readonly Dictionary<string, WorkRun> _latest = [];
    private readonly Dictionary<string, FencingToken> _fences = [];

    /// <summary>For each partition with a confirmed write, the replicas that have all confirmed writes.</summary>
    private readonly Dictionary<int, HashSet<Guid>> _complete = [];

    private TimeSpan _onlyFencedUntil = TimeSpan.MinValue;

    /// <summary>The runs that have not returned.</summary>
    public IReadOnlyList<WorkRun> Runs => _runs;

    /// <summary>All runs so far, in the order of their starts.</summary>
    public List<WorkRun> Started { get; } = [];

    private bool IsOnlyFenced => world.Scheduler.Now < _onlyFencedUntil;

    /// <summary>The record has lost writes. Until all members have noticed, only the fence separates owners.</summary>
    public void DataLost() => (world.HasLostData, _onlyFencedUntil) = (true, world.Scheduler.Now + MaxOverlapAfterLoss);

    /// <summary>The second record has lost writes, which may have had holds.</summary>
    public void HoldsLost()
    {
        foreach (WorkRun run in _runs.Concat(_requests)) run.MayHaveLostHold = run.Leadership.LossReason is not null;
    }

    /// <summary>The owner of a name is gone. Only it has kept the name from members that ignore holds.</summary>
    public void OwnerRemoved(string name, GroupProcess owner)
    {
        foreach (WorkRun run in _runs.Concat(_requests).Where(run => run.Partition.Name == name))
            run.HasOutlivedSuccessor |= run.Process != owner;
    }

    public void Entered(WorkRun request)
    {
        if (request.HasTime()) CheckExclusive(request);
        _requests.Add(request);
    }

    public void Left(WorkRun request) => _requests.Remove(request);

    /// <summary>Raises a partition's fence. Returns the refusal if the token is stale.</summary>
    public FenceRefusedException? Raise(FencingToken token)
    {
        FenceStatus status = new(token.Scope, _fences.GetValueOrDefault(token.Scope));
        if (status.Refusal(token) is { } problem) return new FenceRefusedException(problem, token, status, "stale token");
        _fences[token.Scope] = token;
        return null;
    }

    public void Began(WorkRun run)
    {
        world.Narrate($"{run} starts");
        FencingToken token = run.Leadership.Token;
        CheckExclusive(run);
        WorkRun? last = _latest.GetValueOrDefault(token.Scope);
        bool keepsToken = last is { HasLeftRequest: true } && last.SharesTokenWith(run) && !_runs.Contains(last);
        if (keepsToken) world.Reach("restart beside an open request");
        bool isHighest = last is null || keepsToken || token.Number > last.Leadership.Token.Number;
        // After a loss of data, a run can start late, when its successor has already raised the fence.
        if (isHighest || !IsOnlyFenced) _latest[token.Scope] = run;
        if (!isHighest && !IsOnlyFenced) world.Report(TokenOrder.Name, $"{run} starts after {last}");
        // A restore also takes the in-sync sets back.
        if (!world.HasLostData && _complete.GetValueOrDefault(run.Partition.Number)?.Contains(run.Process.Replica) == false)
            world.Report("in-sync", $"{run} starts on a replica that lacks a confirmed write");
        _runs.Add(run);
        Started.Add(run);
    }

    public void Ended(WorkRun run)
    {
        world.Narrate($"{run} ends: {run.Leadership.LossReason}");
        _runs.Remove(run);
        run.HasLeftRequest = _requests.Exists(run.SharesTokenWith);
    }

    /// <summary>A fenced write. It must fail once a later run of the partition has started.</summary>
    /// <exception cref="FenceRefusedException">The token is stale.</exception>
    public void Write(WorkRun run)
    {
        if (run.HasTime()) CheckExclusive(run);
        if (Raise(run.Leadership.Token) is { } refusal)
        {
            world.Reach("fence refuses a write");
            throw refusal;
        }

        WorkRun latest = _latest[run.Leadership.Token.Scope];
        if (latest != run) world.Report("stale-write", $"{run} writes after {latest} has started");
    }

    /// <summary>These replicas now have all confirmed writes.</summary>
    public void Copied(int partition, IEnumerable<Guid> replicas) => _complete.GetValueOrDefault(partition)?.UnionWith(replicas);

    /// <summary>The owner confirms a write that only it and these followers have.</summary>
    public void Confirmed(WorkRun run, IEnumerable<Guid> followers) =>
        _complete[run.Partition.Number] = [run.Process.Replica, .. followers];

    private static bool MayMissHold(WorkRun next, WorkRun held)
    {
        bool ignoresHolds = next.Process.ForbiddenUntil > TimeSpan.Zero || next.Process.SaysItIsRefused;
        return held.MayHaveLostHold || (held.HasOutlivedSuccessor && ignoresHolds);
    }

    private void CheckExclusive(WorkRun run)
    {
        _runs.RemoveAll(other => other.Process.IsDead);
        WorkRun[] others = [.. _runs.Concat(_requests).Where(other => !other.SharesTokenWith(run) && other.IsOwner)];
        foreach (WorkRun rival in others.Where(other => other.Partition.Name == run.Partition.Name))
        {
            if (IsOnlyFenced) world.Reach("two owners after a loss of data");
            else if (MayMissHold(run, rival) || MayMissHold(rival, run)) world.Reach("hold missed");
            else world.Report("owner-overlap", $"{run} and {rival} are owners at once");
        }

        if (run.Process.Layout is not { Kind: GroupKind.Places } layout || IsOnlyFenced) return;
        if (others.Any(other => other.Process == run.Process)) world.Report("places", $"{run.Process.Name} has two places");
        if (others.Length >= layout.Count) world.Report("places", $"{others.Length + 1} members run in {layout.Count} places");
    }
}
