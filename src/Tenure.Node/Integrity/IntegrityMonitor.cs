using Microsoft.Extensions.Logging;
using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Integrity;

/// <summary>
/// Carries out each <see cref="IntegrityEffect"/> in production: it hashes on a thread of its own, logs, raises the
/// alarm, and stops a member that cannot continue. All properties may be read from any thread.
/// </summary>
internal sealed class IntegrityMonitor(IClusterNode node, NodeLoop loop, TimeProvider time, ILogger logger)
{
    private readonly TaskCompletionSource _firstResult = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long[] _results = new long[Enum.GetValues<HashResult>().Length];
    private volatile HashResult _known = HashResult.Inconclusive;
    private long _logsWentBack;

    /// <summary>Completes with the first result of a comparison, unless that stops the member.</summary>
    public Task FirstResult => _firstResult.Task;

    /// <summary>
    /// Whether this member's data differs from the majority's. Until its first comparison, an alarm about it counts.
    /// </summary>
    public bool IsDifferent => _known switch
    {
        HashResult.Inconclusive => node.Root.Alarms is { HasCorrupt: true } alarms && alarms.Contains(AlarmAbout(node.Status.Member)),
        var known => known == HashResult.Different,
    };

    /// <summary>How long each hash took. The buckets are etcd's.</summary>
    public Histogram Durations { get; } = new(Histogram.Doubling(0.01, 15));

    /// <summary>How often this member has learned that its own log, or that of a follower, went back.</summary>
    public long LogsWentBack => Volatile.Read(ref _logsWentBack);

    public long CountOf(HashResult result) => Volatile.Read(ref _results[(int)result]);

    /// <summary>Runs on the loop, so it returns at once.</summary>
    public void CarryOut(IntegrityEffect effect)
    {
        switch (effect)
        {
            case ComputeHash compute:
                new Thread(() => Hash(compute.Root)) { Name = "tenure hash", IsBackground = true }.Start();
                break;
            case HashMismatch mismatch:
                _ = ReportAsync(mismatch);
                break;
            case HashChecked result:
                Record(result);
                break;
            case LogWentBack lost:
                Interlocked.Increment(ref _logsWentBack);
                if (lost.Member == node.Status.Member) IntegrityLog.OwnLogWentBack(logger, lost.Acknowledged);
                else IntegrityLog.FollowerLogWentBack(logger, lost.Member, lost.Acknowledged);
                break;
        }
    }

    private static Alarm AlarmAbout(NodeId member) => new(member.Value, AlarmKind.Corrupt);

    private void Hash(StoreRoot root)
    {
        try
        {
            long began = time.GetTimestamp();
            ulong hash = root.Hash();
            Durations.Add(time.GetElapsedTime(began));
            loop.Post(new HashComputed(hash));
        }
        catch (Exception exception)
        {
            loop.Fail(exception);
        }
    }

    private void Record(HashChecked result)
    {
        Interlocked.Increment(ref _results[(int)result.Result]);
        if (result.Result != HashResult.Inconclusive) _known = result.Result;
        if (result.MustStop)
        {
            loop.Fail(new InvalidDataException($"its data differs from that of the majority; {DamagedDirectory.Replace}"));
            return;
        }

        if (result.Result == HashResult.Different) IntegrityLog.OwnDataDiffers(logger, result.Index, DamagedDirectory.Replace);
        else IntegrityLog.HashChecked(logger, result.Index, result.Result);
        _firstResult.TrySetResult();
    }

    private async Task ReportAsync(HashMismatch mismatch)
    {
        if (mismatch.Member == NodeId.None) IntegrityLog.MembersDiffer(logger, mismatch.Index, mismatch.Hashes);
        else IntegrityLog.MemberDiffers(logger, mismatch.Member, mismatch.Index, mismatch.Hashes);
        if (!mismatch.NeedsAlarm) return;

        Alarm alarm = AlarmAbout(mismatch.Member);
        if (!node.Root.Alarms.Contains(alarm))
            await TryAsync(
                "raise the alarm CORRUPT",
                node.ProposeAsync(new AlarmCommand(alarm, Raises: true), CancellationToken.None).AsTask());

        // Otherwise this member would send its own data to the members that replace others.
        if (mismatch.Successor != NodeId.None)
            await TryAsync("hand the leadership over", node.MoveLeaderAsync(mismatch.Successor, CancellationToken.None).AsTask());
    }

    private async Task TryAsync(string action, Task task)
    {
        try
        {
            await task;
        }
        catch (NodeException exception)
        {
            IntegrityLog.ActionFailed(logger, action, exception.Failure);
        }
    }
}
