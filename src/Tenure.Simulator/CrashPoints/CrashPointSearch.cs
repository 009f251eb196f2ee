using Tenure.Simulator.Disk;

namespace Tenure.Simulator.CrashPoints;

/// <summary>
/// Crashes a member at every disk operation, in every possible way up to a limit, and restarts it with the real log,
/// the real snapshots and their real recovery. After the first crash, every operation of the recovery and of the next
/// append is a crash point, too. After the second crash, the disk must still contain everything that was confirmed to
/// anybody.
/// </summary>
/// <remarks>
/// A crash can end only the process, so that the page cache survives. Or it can stop the machine, after which any
/// possible part of the unsynced data may be on the disk. Up to the limit, all possible parts are tried. If there are
/// more, the same number is chosen with a seed in addition.
/// </remarks>
internal sealed class CrashPointSearch
{
    private const int DamagesAtEachPoint = 16;

    private readonly CrashPointOptions _options;
    private readonly IReadOnlyList<WorkloadStep> _workload;
    private readonly CrashPointReport _report = new();
    private readonly Action<CrashPointReport> _watch;

    private CrashPointSearch(CrashPointOptions options, Action<CrashPointReport> watch)
    {
        (_options, _watch) = (options, watch);
        _workload = Workload.Steps(options.Steps);
    }

    /// <param name="watch">Called from time to time with the progress. It may throw.</param>
    public static CrashPointReport Run(CrashPointOptions options, Action<CrashPointReport>? watch = null)
    {
        var search = new CrashPointSearch(options, watch ?? (_ => { }));
        var points = new List<CrashPoint>();
        var disk = new SimulatedDisk(MinChoices.Instance);
        search.Live(new MemberLife(disk, [ExpectedState.Empty], "the workload", points), search._workload);
        search._report.Operations = disk.Operations;

        search.EndAtEach(points);
        search.FailEachOperation();
        search.DamageAtEach(points);
        return search._report;
    }

    private void EndAtEach(List<CrashPoint> points)
    {
        foreach (CrashPoint point in points) EndAt(point, _options.Bound, mayEndAgain: true);
    }

    /// <summary>
    /// Lets each operation of the workload fail once. A failed sync makes durable what it must, and more by chance. On
    /// a full disk, only a part is written.
    /// </summary>
    private void FailEachOperation()
    {
        int before = _report.States;
        for (int operation = 1; operation <= _report.Operations; operation++)
        {
            FailOperation(operation, DiskFault.Error, MinChoices.Instance);
            FailOperation(operation, DiskFault.Error, new SeededChoices((ulong)operation));
            FailOperation(operation, DiskFault.NoSpace, new SeededChoices((ulong)operation));
        }

        _report.AfterFaults = _report.States - before;
    }

    private void FailOperation(int number, DiskFault fault, IChoices choices)
    {
        var disk = new SimulatedDisk(choices);
        disk.Fault = operation => operation.Changes && disk.Operations == number ? fault : DiskFault.None;
        List<CrashPoint> later = [];
        var life = new MemberLife(disk, [ExpectedState.Empty], $"operation {number} fails ({fault})", later) { FirstPoint = number };
        Live(life, _workload);

        // If the member goes on, a later snapshot would replace what it has confirmed without having stored it.
        if (later.Find(point => point.Allowed.Length == 1) is { } confirmed) EndAt(confirmed, _options.RecoveryBound, mayEndAgain: false);
        EndAt(new CrashPoint(disk, life.Allowed, life.Story), _options.RecoveryBound, mayEndAgain: true);
    }

    /// <summary>
    /// Damages durable data. The member must notice this, or find the data anyway. It must never start with less.
    /// </summary>
    private void DamageAtEach(List<CrashPoint> points)
    {
        foreach (CrashPoint point in points.Where(point => point.Allowed.Length == 1))
        {
            for (int attempt = 0; attempt < DamagesAtEachPoint; attempt++)
                Damage(point, new SeededChoices((ulong)attempt), isRot: attempt % 2 == 0);
        }
    }

    private void Damage(CrashPoint point, IChoices choices, bool isRot)
    {
        SimulatedDisk disk = point.Disk.Copy(MinChoices.Instance);
        if ((isRot ? disk.Rot(choices) : disk.Misdirect(choices)) is not var (file, at)) return;
        disk.Crash(MinChoices.Instance);
        _report.Damaged++;
        var life = new MemberLife(disk, point.Allowed, $"{point.Story} → {file} damaged at {at}", points: null) { MayRefuse = true };
        Live(life, []);
        if (life.HasRefused) _report.Refused++;
    }

    private void EndAt(CrashPoint point, int bound, bool mayEndAgain)
    {
        if (_report.Violation is not null) return;
        _report.Points++;
        _watch(_report);
        Recover(point.Disk.Copy(MinChoices.Instance), point.Allowed, point.Story + " → the process ends", mayEndAgain);

        var remainders = new Remainders(point.Disk, bound);
        foreach (SimulatedDisk disk in remainders.All()) Recover(disk, point.Allowed, point.Story + " → the machine stops", mayEndAgain);
        if (remainders.AreExhausted) _report.Exhausted++;
    }

    private void Recover(SimulatedDisk disk, ExpectedState[] allowed, string story, bool mayEndAgain)
    {
        if (_report.Violation is not null) return;
        _report.States++;
        List<CrashPoint>? points = mayEndAgain ? [] : null;
        var life = new MemberLife(disk, allowed, story, points);
        Live(life, Workload.AfterRecovery);
        if (points is not null)
        {
            foreach (CrashPoint point in points) EndAt(point, _options.RecoveryBound, mayEndAgain: false);
            return;
        }

        // The last check: only what must survive is left, and everything that was ever acknowledged must be there.
        disk.Crash(MinChoices.Instance);
        Live(new MemberLife(disk, life.Allowed, story + " → recovered → the machine stops", points: null), []);
    }

    private void Live(MemberLife life, IReadOnlyList<WorkloadStep> steps) => Live(life, _ => steps);

    private void Live(MemberLife life, Func<ExpectedState, IReadOnlyList<WorkloadStep>> steps) =>
        _report.Violation ??= life.Run(steps);
}
