using Tenure.Jobs;

namespace Tenure.Simulator.Audits;

/// <summary>A replica with <c>AddTenure</c>: the library's dispatcher, source and health check.</summary>
internal sealed class SetReplica(Shop shop, Release release, string name) : Replica(shop, release, name, AuditScenario.Set)
{
    protected override Task ServeAsync(CancellationToken stopping)
    {
        JobSetOptions options = new() { MaxConcurrentRuns = Shop.Scenario.Slots, SourceInterval = AuditScenario.SourceInterval };
        JobDispatcher dispatcher = new(Election, site: this, options, Time, forcesLookahead: Election.Runtime.Random.Next(2) == 0);
        if (Shop.Scenario.Tenants > 0)
        {
            JobDefinition template = Define(AuditScenario.Source, Shop.SourcePolicy, Schedule.Never);
            dispatcher.AddSource(template with { HasTenants = true }, _ => Task.FromResult<IEnumerable<NamedSchedule>>(ReadTenants()));
        }

        dispatcher.Update(Release.Jobs.Select(job => Define(job.Key, Shop.Jobs[job.Key].Policy, job.Value.Expression)), dropped: []);
        Election.Health.SetMonitor(new JobSetMonitor(dispatcher));
        return dispatcher.RunAsync(stopping);
    }

    private JobDefinition Define(string job, JobPolicy policy, string expression)
    {
        ScheduleOptions options = policy.ToOptions(expression, Release.FormerNameOf(job));
        return new(Release.NameOf(job), options, options.ToPlan(Election), (_, tick, lost) =>
            WorkAsync(Shop.Jobs[tick.ScheduleName is { } tenant ? AuditScenario.JobOf(tenant) : job], tick, lost));
    }
}

/// <summary>A replica of <c>tenure run</c>, which campaigns all the time, and has no health check.</summary>
internal sealed class SingleReplica(Shop shop, Release release, string name)
    : Replica(shop, release, name, release.Jobs.Keys.Single())
{
    protected override async Task ServeAsync(CancellationToken stopping)
    {
        JobFacts facts = Shop.Jobs[Election.Name];
        ScheduleOptions options = facts.Policy.ToOptions(Release.Jobs[facts.Name].Expression, formerName: null);
        SingleJob job = new(Election, options, Time);
        await job.TakePartAsync(CampaignAsync, stopping);

        async Task CampaignAsync()
        {
            while (true)
            {
                await using Leadership leadership = await Election.CampaignAsync(stopping);
                JobLeader leader = new(Election, job.Runner, (_, tick, lost) => WorkAsync(facts, tick, lost));
                await leader.RunAsync(site: this, leadership, stopping);
            }
        }
    }
}
