using System.Text.Json;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Audits;

/// <summary>
/// A stand-in for a replica of a set with the library of 8227fb2. Its rules about a job's record are frozen copies. Leases,
/// aliases and the catalog are the present library's. It doubts no list of its source, and does not drain.
/// </summary>
internal sealed class OldReplica(Shop shop, Release release, string name) : Replica(shop, release, name, AuditScenario.Set)
{
    private readonly OrderedDictionary<string, OldJob> _jobs = [];
    private readonly Mailbox<object> _refresh = new(capacity: 1);
    private int _usedSlots;

    public bool HasFreeSlot => _usedSlots < Shop.Scenario.Slots;

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
        if (!content.IsEmpty) Shop.OldWrites.Add(content);
    }

    public void RefreshSource() => _refresh.Post(null);

    public async Task UseSlotAsync(Func<Task> use)
    {
        _usedSlots++;
        try
        {
            await use();
        }
        finally
        {
            if (_usedSlots-- == Shop.Scenario.Slots) WakeAll();
        }
    }

    protected override Task ServeAsync(CancellationToken stopping)
    {
        foreach (JobFacts job in Shop.Jobs.Values.Where(MayGet)) _jobs.Add(job.Name, new OldJob(this, job, Election, Time));
        foreach ((string job, MinuteSchedule schedule) in Release.Jobs) _jobs[job].Define(schedule);
        return Task.WhenAll([WatchCatalogAsync(stopping), PollSourceAsync(stopping), .. _jobs.Values.Select(RunJobAsync)]);

        bool MayGet(JobFacts job) => job.IsTenant ? Shop.Scenario.Tenants > 0 : Release.Jobs.ContainsKey(job.Name);

        async Task RunJobAsync(OldJob job)
        {
            try
            {
                await job.RunAsync(stopping);
            }
            catch (JsonException refusal)
            {
                World.Report("old-reader", $"{Name} cannot read a record: {refusal.Message}");
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                World.Report("invariant", $"{Name}: {exception}");
            }
        }
    }

    private async Task PollSourceAsync(CancellationToken stopping)
    {
        while (Shop.Scenario.Tenants > 0)
        {
            Dictionary<string, MinuteSchedule> listed =
                ReadTenants().ToDictionary(tenant => tenant.Name, tenant => MinuteSchedule.Parse(tenant.Expression));
            foreach (string tenant in AuditScenario.TenantNames)
                _jobs[AuditScenario.JobOf(tenant)].Define(listed.GetValueOrDefault(tenant));
            await _refresh.ReceiveAsync(AuditScenario.SourceInterval, Time, stopping);
        }
    }

    private async Task WatchCatalogAsync(CancellationToken stopping)
    {
        for (string? version = null; ; WakeAll())
        {
            try
            {
                version = await Internals.WaitForAnnouncementAsync(Election, version, stopping);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                await Task.Delay(RetryDelay, Time, stopping);
            }
        }
    }

    private void WakeAll()
    {
        foreach (OldJob job in _jobs.Values) job.Wake();
    }
}
