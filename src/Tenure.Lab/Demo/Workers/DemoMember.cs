using Tenure.Cli.Clients;
using Tenure.Cli.Processes;
using Tenure.Groups;
using Tenure.Lab.Demo.Events;
using Tenure.Protocols.Groups;

namespace Tenure.Lab.Demo.Workers;

/// <summary>A member of the demo's group, in a process of its own. It appends numbered records for each partition that it owns.</summary>
internal sealed class DemoMember(string name, IEnumerable<string> endpoints, GroupFence<FencedDirectory> fences, TimeProvider time)
{
    public const string Group = "orders";
    public const int Partitions = 6;

    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);

    /// <summary>One access at a time. A process that stops while it uses another partition's directory would keep it locked.</summary>
    private readonly SemaphoreSlim _access = new(1);

    private int _isToPause;

    /// <summary>Carries out a <see cref="WorkerOrder"/>.</summary>
    public void Obey(string order)
    {
        if (order == WorkerOrder.Pause) Volatile.Write(ref _isToPause, 1);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using LeaderElection election = Elections.Open(
            Group, endpoints, new() { CandidateId = name, LeaseDuration = Lease, RetryDelay = TimeSpan.FromMilliseconds(500) });
        GroupOptions options = new() { Layout = new(GroupKind.Partitions, Partitions), SettleTime = TimeSpan.FromSeconds(1) };
        await new GroupRunner(election, options, new GroupWork(OwnAsync) { Fences = [fences] }, new PartitionGroup(election))
            .RunAsync(cancellationToken);
    }

    private async Task OwnAsync(Partition partition, Leadership leadership)
    {
        FencingToken token = leadership.Token;
        FencedRecords records = new(fences.For(token));
        DemoWorker.Notify(new PartitionStarted(name, partition.Number, token.Number), time);
        try
        {
            for (long n = 1 + await TakeOverAsync(records, leadership); ; n++)
            {
                await AppendAsync(partition, new Record(n, name, token.Number, Chronicle.Seconds(time)), records, leadership);
                await Task.Delay(Pace, time, leadership.Lost);
            }
        }
        finally
        {
            DemoWorker.Notify(new PartitionEnded(name, partition.Number, token.Number, leadership.LossReason ?? LossReason.Paused), time);
        }
    }

    private async Task<long> TakeOverAsync(FencedRecords records, Leadership leadership)
    {
        await _access.WaitAsync(leadership.Lost);
        try
        {
            return await records.TakeOverAsync(leadership.Token);
        }
        finally
        {
            _access.Release();
        }
    }

    private async Task AppendAsync(Partition partition, Record record, FencedRecords records, Leadership leadership)
    {
        await _access.WaitAsync(leadership.Lost);
        try
        {
            if (leadership.Remaining is not { Ticks: > 0 } remaining) throw new OperationCanceledException(leadership.Lost);
            if (Interlocked.Exchange(ref _isToPause, 0) == 1)
            {
                DemoWorker.Notify(new AboutToWrite(name, record.N, record.Token, Math.Round(remaining.TotalMilliseconds)), time);
                Posix.StopSelf();
            }

            await records.AppendAsync(record, leadership.Token);
        }
        catch (FenceRefusedException refusal)
        {
            Refused refused = new(name, record.N, record.Token, refusal.Highest?.Number ?? 0) { Partition = partition.Number };
            DemoWorker.Notify(refused, time);
            throw;
        }
        finally
        {
            _access.Release();
        }
    }
}
