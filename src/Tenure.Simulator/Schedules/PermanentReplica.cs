using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A replica that campaigns all the time, as <c>tenure run</c> does.</summary>
internal sealed class PermanentReplica : ScheduleCandidate
{
    private readonly SingleJob _job;

    public PermanentReplica(
        RecordWorld world, ScheduleScenario job, ScheduleChecker checker, string name, ProcessClock clock)
        : base(world, job, checker, name, clock, RecordScenario.Election) =>
        _job = new SingleJob(Election, job.OptionsFor(Cadence), Time);

    protected override ScheduleState? Known => _job.Runner.Remembered;

    protected override Task TakePartAsync(CancellationToken stopping) =>
        _job.TakePartAsync(() => CampaignAsync(stopping), stopping);

    private async Task CampaignAsync(CancellationToken stopping)
    {
        while (true)
        {
            await using (Leadership leadership = await Election.CampaignAsync(stopping))
                await CheckLeadingAsync(leadership, new JobLeader(Election, _job.Runner, WorkAsync).RunAsync(this, leadership, stopping));
            await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)), Time, stopping);
        }
    }
}
