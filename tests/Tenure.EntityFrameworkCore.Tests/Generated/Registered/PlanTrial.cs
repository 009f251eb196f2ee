using System.Collections.Concurrent;
using System.Data.Common;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>Runs a program without Tenure and without faults, and then as a job, in the same tables.</summary>
internal sealed class PlanTrial(Plan plan, Lane lane)
{
    private const int MaxNotes = 150;

    private readonly ConcurrentQueue<string> _notes = [];
    private readonly TaskCompletionSource _successorLeads = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _formerHasEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Place[] _places = plan.Has(Leaves.SecondDatabase) ? [plan.Setup.Place, plan.Setup.OtherPlace] : [plan.Setup.Place];
    private PlanHost? _successor;
    private Task _successorsTick = Task.CompletedTask;

    public Plan Plan => plan;

    public Lane Lane => lane;

    public int Number { get; } = lane.BeginTrial();

    /// <summary>In the order of their ends.</summary>
    public ConcurrentQueue<Attempt> Attempts { get; } = [];

    public ConcurrentDictionary<object, bool> UsedFaults { get; } = [];

    public ConcurrentQueue<(string Check, string Detail)> Violations { get; } = [];

    public string? FailedCheck => Violations.FirstOrDefault().Check;

    public static async Task<PlanTrial> RunAsync(Plan plan, Lane lane)
    {
        PlanTrial trial = new(plan, lane);
        if (await Record.ExceptionAsync(() => trial.RunAsync().WaitAsync(Eventually.ProcessDeadline)) is { } error)
            trial.Report("stalled", $"{error}");
        if (trial._successor is not null) await trial._successor.DisposeAsync();

        // A damaged pool or transaction must not fail the next trial.
        if (trial._successor is not null || trial.FailedCheck is not null) await lane.DismissHostAsync();
        return trial;
    }

    /// <summary>Removes each statement without which the same check still fails.</summary>
    public async Task<PlanTrial> ShrinkAsync()
    {
        // Each further trial would wait for its deadline.
        if (FailedCheck == "stalled") return this;
        PlanTrial failed = this;
        foreach (Step removed in plan.Root.All.Skip(1))
        {
            if (failed.Plan.Root.All.All(step => step.Id != removed.Id)) continue;
            PlanTrial trial = await RunAsync(failed.Plan with { Root = failed.Plan.Root.Without(removed) }, lane);
            if (trial.FailedCheck == FailedCheck) failed = trial;
        }

        return failed;
    }

    /// <summary>Returns when the successor has raised the fence.</summary>
    public async Task TakeOverAsync()
    {
        _successor = new(this, isSuccessor: true);
        await _successor.StartAsync();
        _successorsTick = _successor.RunTickAsync();
        await (plan.SuccessorRunsFirst ? _successorsTick : _successorLeads.Task);
    }

    /// <summary>If the successor ran first in all trials, its stored tick would hide a fence that was not raised.</summary>
    public Task WaitForFormerAsync()
    {
        _successorLeads.TrySetResult();
        return plan.SuccessorRunsFirst ? Task.CompletedTask : _formerHasEnded.Task;
    }

    public async Task<Snapshot> ReadAsync()
    {
        List<string> rows = [];
        foreach (Place place in _places) rows.AddRange(await Books.ReadAsync(lane, place));
        return new([.. rows.Order(StringComparer.Ordinal)], [.. await Books.ReadMemosAsync(lane, plan.Setup.Place)]);
    }

    public void Report(string check, string detail) => Violations.Enqueue((check, detail));

    public void Note(string text)
    {
        if (_notes.Count < MaxNotes) _notes.Enqueue(text);
    }

    public override string ToString() => string.Join('\n', [plan, .. _notes, "", .. Violations]);

    private async Task RunAsync()
    {
        await ResetAsync();
        Execution unfenced = new(plan, lane, attempt: null, default);
        Exception? error = await Record.ExceptionAsync(() => RunWithoutTenureAsync(unfenced));
        if ((unfenced.HiddenError ?? error) is { } wrong && !ItemException.IsOwn(wrong))
        {
            Report("generator", $"The program fails without Tenure: {wrong}");
            return;
        }

        Snapshot expected = await ReadAsync();
        await ResetAsync();
        PlanHost host = await PlayAsync();
        Snapshot end = await ReadAsync();
        new PlanJudge(this, expected, error).Check(end);
        if (plan is { Setup.Wiring: Wiring.Pooled, Kind: not Kind.Seed }) await CheckRequestsAsync(host, end);
    }

    private async Task ResetAsync()
    {
        foreach (Place place in _places) await Books.ResetAsync(lane, place);
    }

    private async Task RunWithoutTenureAsync(Execution execution)
    {
        ServiceCollection services = [];
        Books.Register(services, plan.Setup, lane.Server, lane.Direct);
        if (plan.Setup.Wiring != Wiring.Tenants)
            services.AddTransient(provider => provider.GetRequiredService<DbDataSource>().CreateConnection());
        await using ServiceProvider provider = services.BuildServiceProvider();
        await using AsyncServiceScope scope = provider.CreateAsyncScope();
        if (plan.Kind is Kind.TenantJob or Kind.AtomicTenantJob)
            scope.ServiceProvider.GetRequiredService<CurrentTenant>().Id = Books.Tenant;
        await new Work(scope.ServiceProvider).RunAsync(execution);
    }

    private async Task<PlanHost> PlayAsync()
    {
        if (lane.Host is not PlanHost host || host.Trial.Plan.Setup != plan.Setup || plan.Kind == Kind.Seed)
        {
            await lane.DismissHostAsync();
            lane.Host = host = new(this, isSuccessor: false);
            await host.StartAsync();
        }

        host.Trial = this;
        if (plan.Kind == Kind.Seed)
        {
            await (_successor = new(this, isSuccessor: true)).StartAsync();
            return host;
        }

        await host.RunTickAsync();
        _formerHasEnded.SetResult();
        if (host.IsRetired && _successor is null) await TakeOverAsync();
        await _successorsTick;
        return host;
    }

    private async Task CheckRequestsAsync(PlanHost host, Snapshot before)
    {
        // The successor may have ended sessions that are still in the driver's pool.
        if (host.IsRetired) lane.Relayed[Place.Main].ClearPools?.Invoke();
        int count = 0;
        Exception? error = await Record.ExceptionAsync(async () => count = await host.ServeRequestsAsync());
        if (error is not null || (await ReadAsync()).Rows.Count != before.Rows.Count + count)
            Report("request", $"A write has not landed. {error}");
    }
}
