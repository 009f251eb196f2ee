using System.Diagnostics;
using System.Threading.Channels;

namespace Tenure.Jobs;

/// <summary>
/// Watches the record of a paused job, and restores it if the store loses it. That loss also ends the leadership, and the
/// next leader may be a standby that has never read the record.
/// </summary>
internal sealed class PauseKeeper
{
    private readonly Channel<ScheduleRunner> _paused =
        Channel.CreateBounded<ScheduleRunner>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>The runner has seen that its job is paused.</summary>
    public void Paused(ScheduleRunner runner) => _paused.Writer.TryWrite(runner);

    /// <summary>Ends only with the cancellation.</summary>
    public async Task RunAsync(LeaderElection election, CancellationToken stopping)
    {
        using Activity untraced = Untraced.Start();
        await foreach (ScheduleRunner runner in _paused.Reader.ReadAllAsync(stopping))
        {
            try
            {
                await runner.KeepPauseAsync(stopping);
            }
            catch (LeaderElectionException)
            {
                // The campaign and the health check report a store that fails.
                Paused(runner);
                await election.Runtime.DelayAsync(election.Options.LeaseDuration / 10, stopping);
            }
        }
    }
}
