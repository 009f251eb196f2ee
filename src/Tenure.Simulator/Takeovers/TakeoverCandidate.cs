using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Takeovers;

/// <summary>A process that writes to a fenced resource while it leads. While the faults last, it sometimes resigns.</summary>
internal sealed class TakeoverCandidate(RecordWorld world, TakeoverChecker checker, string name, ProcessClock clock)
    : RecordProcess(world, name, clock, pollMilliseconds: [300, 1000])
{
    /// <summary>The token with which the process works; null after it was notified of the end.</summary>
    public long? Token { get; private set; }

    /// <summary>Ends the present leadership after its next write.</summary>
    public bool ShallResign { get; set; }

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
        if (record == World.Store.Lease && !content.IsEmpty) checker.Sent(content, this);
    }

    protected override async Task RunAsync()
    {
        while (true)
        {
            await using (Leadership leadership = await Election.CampaignAsync(CancellationToken.None))
            {
                if (Publish(leadership)) await LeadAsync(leadership);
            }

            await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), Time);
        }
    }

    private async Task LeadAsync(Leadership leadership)
    {
        Token = leadership.Token.Number;
        ShallResign = false;
        checker.WorkBegan?.Invoke(this);
        do
        {
            await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(500)), Time, leadership.Lost)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            checker.Write(leadership.Token);
        }
        while (!leadership.Lost.IsCancellationRequested && !ShallResign && (World.IsCalm || !Random.Chance(10)));

        Token = null;
        World.Narrate($"{Name} ends its leadership: {leadership.LossReason ?? LossReason.Resigned}");
    }
}
