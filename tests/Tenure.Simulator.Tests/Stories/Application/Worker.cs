using Microsoft.Extensions.Logging;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>A replica with the library's dispatcher, source of tenants and health check, and with default options.</summary>
internal sealed class Worker(Stage stage, Release release, string name) : StoryProcess(stage, name), IWorkSite
{
    private readonly CancellationTokenSource _stopping = new();
    private JobDispatcher? _dispatcher;

    public IReadOnlyList<IFence> Fences => [];

    public IWorkScopeFactory? Scopes => null;

    public ILogger Logger => Election.Logger;

    public void Stop() => Tasks.Start(_stopping.Cancel);

    public void Refresh() => Tasks.Start(() => _dispatcher!.RefreshSources());

    public IReadOnlyList<string> CheckHealth() =>
        [.. Election.Health.GetStatus().Problems.Select(problem => $"{problem.Kind}: {problem.Message}")];

    protected override async Task RunAsync()
    {
        _dispatcher = new(Election, site: this, new JobSetOptions(), Calendar);
        if (release.Presence != Presence.Undeclared) Declare(_dispatcher);
        Election.Health.SetMonitor(new JobSetMonitor(_dispatcher));
        await _dispatcher.RunAsync(_stopping.Token);
        Kill();
    }

    private void Declare(JobDispatcher dispatcher)
    {
        ScheduleOptions options = new()
        {
            Expression = Stage.Kind.HasTenants ? "@daily" : release.Rhythm.Expression,
            FormerName = release.IsRenamed ? Release.FirstName : null,
            Enabled = release.Presence == Presence.Enabled,
            IsAtomic = Stage.Kind.IsAtomic,
            TakesTick = Stage.Kind.TakesTick,
            Missed = Stage.Kind.Missed,
            KeepErrorMessages = false,
        };
        SchedulePlan? plan = options.Enabled ? options.ToPlan(Election) : null;
        JobDefinition job = new(release.Name, options, plan, (_, tick, _) => Stage.Work.RunAsync(tick));
        if (!Stage.Kind.HasTenants) dispatcher.Update([job], dropped: []);
        else dispatcher.AddSource(job with { HasTenants = true, IsEditable = true }, _ => Task.FromResult(ReadTenants()));
    }

    /// <summary>The library would distrust an empty list, so another tenant stays.</summary>
    private IEnumerable<NamedSchedule> ReadTenants() => Stage.Ledger.HasLeft
        ? [new("idle", Schedule.Never)]
        : [new("idle", Schedule.Never), new(Release.Tenant, Stage.Release.Rhythm.Expression, Stage.IsScheduleBroken ? "Mars/Base" : null)];
}
