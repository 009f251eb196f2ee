namespace Tenure.Simulator.Records;

/// <summary>
/// One process's adapter for a record, and its network. Like many real clients, it ignores cancellation, and it may
/// repeat a write whose response was lost.
/// </summary>
internal sealed class SimulatedRecord(RecordWorld world, SimulatedObject stored, RecordProcess process) : IVersionedObject
{
    private static readonly string[] Faults = ["lost request", "late request", "lost response", "repeated request"];

    public string Name => "record";

    private TimeSpan Latency => process.Random.Between(TimeSpan.FromMicroseconds(50), world.Scenario.MaxLatency);

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        SendAsync(() => stored.Content, ReadOnlyMemory<byte>.Empty);

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
        SendAsync(() => stored.TryWrite(content, expected), content);

    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        TaskCompletionSource changed = new();
        if (world.Scenario.Notifies && !process.Random.Chance(world.Scenario.FaultPermille))
            stored.Subscribe(version, () => world.Scheduler.After(Latency, () => process.Tasks.Start(changed.SetResult)));
        return changed.Task;
    }

    private Task<T> SendAsync<T>(Func<T> execute, ReadOnlyMemory<byte> content)
    {
        TaskCompletionSource<T> response = new();
        string? fault = process.IsCutOffFrom(stored) || world.Scheduler.Now < world.Store.DownUntil ? "unreachable"
            : !world.IsCalm && process.Random.Chance(world.Scenario.FaultPermille) ? process.Random.Pick(Faults)
            : null;
        if (fault is not null) world.CountFault(fault, process.Name);
        process.OnRequest(stored, content, isFaulty: fault is not null);

        TimeSpan delay = fault == "late request" ? process.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)) : Latency;
        world.Scheduler.After(delay, () => Arrive(fault));
        return response.Task;

        void Arrive(string? fault)
        {
            if (fault is "unreachable" or "lost request" || world.Scheduler.Now < world.Store.FailoverUntil)
            {
                Fail();
                return;
            }

            if (!process.MayUse(stored))
            {
                LeaderElectionException refusal = new("Permission denied.", isTransient: false);
                world.Scheduler.After(Latency, () => process.Tasks.Start(() => response.SetException(refusal)));
                return;
            }

            T result = execute();
            if (fault == "lost response") Fail();
            else if (fault == "repeated request") world.Scheduler.After(Latency, () => Arrive(fault: null));
            else world.Scheduler.After(Latency + process.DelayOf(content), () => process.Tasks.Start(() => response.SetResult(result)));
        }

        // Half of the failures are silent, so only the timeout ends the request.
        void Fail()
        {
            if (process.Random.Chance(500))
                process.Tasks.Start(() => response.SetException(new IOException("The connection broke.")));
        }
    }
}
