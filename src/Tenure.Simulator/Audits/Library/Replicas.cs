using Tenure.Jobs;

namespace Tenure.Simulator.Audits;

/// <summary>A replica with <c>AddJobs</c>: the library's dispatcher, source and health check.</summary>
internal sealed class SetReplica(Shop shop, Release release, string name) : Replica(shop, release, name, AuditScenario.Set)
{
    public override IReadOnlyList<string> CheckHealth() => Internals.ProblemsOf(Election);

    protected override Task ServeAsync(CancellationToken stopping)
    {
        List<ScheduleList> sources = [];
        JobDispatcher dispatcher = new(Election, new JobSetOptions { MaxConcurrentRuns = Shop.Scenario.Slots }, Time)
        {
            SourcesChanged = () => sources.ForEach(source => source.Refresh()),
        };
        if (Shop.Scenario.Tenants > 0)
        {
            JobDefinition template = Define(AuditScenario.Source, Shop.SourcePolicy, Schedule.Never);
            sources.Add(new(
                dispatcher, template, _ => Task.FromResult<IEnumerable<NamedSchedule>>(ReadTenants()), AuditScenario.SourceInterval));
        }

        dispatcher.Update(Release.Jobs.Select(job => Define(job.Key, Shop.Jobs[job.Key].Policy, job.Value.Expression)), dropped: []);
        Election.Health.SetMonitor(new JobSetMonitor(dispatcher, sources));
        sources.ForEach(source => source.Start(stopping));
        return dispatcher.RunAsync(stopping);
    }

    private JobDefinition Define(string job, JobPolicy policy, string expression)
    {
        ScheduleOptions options = policy.ToOptions(expression, Release.FormerNameOf(job));
        return new(Release.NameOf(job), options, options.ToPlan(Election.Options), (_, leadership, runner, stopping) =>
            runner.RunAsync(leadership, (run, tick) => run.ExecuteAsync(token => WorkAsync(JobOf(tick), tick, token)), stopping));

        JobFacts JobOf(Tick tick) => Shop.Jobs[tick.ScheduleName is { } tenant ? AuditScenario.JobOf(tenant) : job];
    }
}

/// <summary>A replica with <c>RunOnSchedule</c>, which campaigns all the time.</summary>
internal sealed class SingleReplica(Shop shop, Release release, string name) : Replica(shop, release, name, release.Jobs.Keys.Single())
{
    public override IReadOnlyList<string> CheckHealth() => Internals.ProblemsOf(Election);

    protected override async Task ServeAsync(CancellationToken stopping)
    {
        JobFacts facts = Shop.Jobs[Election.Name];
        ScheduleOptions options = facts.Policy.ToOptions(Release.Jobs[facts.Name].Expression, formerName: null);
        using SingleJob job = new(Election, options, Time, Election.Logger);
        await job.TakePartAsync(CampaignAsync, stopping);

        async Task CampaignAsync()
        {
            while (true)
            {
                await using Leadership leadership = await Election.CampaignAsync(stopping);
                await job.Runner.RunAsync(leadership, (run, tick) => run.ExecuteAsync(token => WorkAsync(facts, tick, token)), stopping);
            }
        }
    }
}
