using Autofac.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>The class of all jobs. It knows nothing of Tenure.</summary>
internal sealed class Work(IServiceProvider services)
{
    public async Task RunAsync(Execution execution)
    {
        await new Client(execution, services, book: 1).RunAsync(execution.Plan.Root.Body);
        if (!execution.Plan.IsAtomic || execution.Plan.Setup.Wiring == Wiring.NoContexts) return;
        DbContext[] own = [services.GetRequiredService<Office>(), services.GetRequiredService<Branch>()];
        foreach (DbContext context in own.Where(each => each.ChangeTracker.HasChanges()))
        {
            // Most programs end with a save, so that few of them are only refused.
            if (execution.Plan.Seed % 4 == 0) execution.Provoke(Cause.Unsaved);
            else await context.SaveChangesAsync(execution.Token);
        }
    }
}

/// <summary>
/// A host with one job of each kind, which never learns of its successor. Later trials use it again, because its start costs
/// more than a trial.
/// </summary>
internal sealed class PlanHost(PlanTrial trial, bool isSuccessor) : IAsyncDisposable
{
    /// <summary>A job's first tick is later than its record. So a new host begins early, to get the same tick as a reused one.</summary>
    private readonly StoppedCalendar _calendar = new(trial.Number - 1);

    private IHost? _host;
    private Attempt? _attempt;
    private string? _election;
    private volatile bool _isBusy;

    public PlanTrial Trial { get; set; } = trial;

    public bool IsSuccessor => isSuccessor;

    /// <summary>Whether the successor continues after the present attempt.</summary>
    public bool IsRetired { get; set; }

    private ScheduledJob Job
    {
        get
        {
            JobSet jobs = _host!.Services.GetRequiredKeyedService<JobSet>(Lane.Election);
            Kind kind = Trial.Plan.Kind;
            return kind is Kind.Job or Kind.AtomicJob ? jobs.GetJob(NameOf(kind)) : jobs.GetJob(NameOf(kind), Books.Tenant);
        }
    }

    public Task StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (Trial.Plan.Setup.HasAutofac) builder.ConfigureContainer(new AutofacServiceProviderFactory());
        builder.Logging.AddProvider(new TrialLog(LogLevel.Warning, (_, _, text) => Trial.Note($"log: {text}")));
        builder.Services.AddSingleton<TimeProvider>(_calendar).UseInMemoryElections();
        Lane lane = Trial.Lane;
        Books.Register(builder.Services, Trial.Plan.Setup, lane.Server, isSuccessor ? lane.Direct : lane.Relayed);
        AddTenure(builder.Services);
        _host = builder.Build();
        return Trial.Plan.Kind == Kind.Seed
            ? Record.ExceptionAsync(() => (_attempt = new(Trial, this, 1, default)).RunAsync(() => _host.StartAsync()))
            : _host.StartAsync();
    }

    /// <summary>Requests the trial's tick, and waits until it gets no further attempt on this host.</summary>
    public async Task RunTickAsync()
    {
        ScheduledJob job = Job;
        TimeSpan interval = TimeSpan.FromMilliseconds(4);
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null, interval);
        _calendar.MoveTo(Trial.Number);
        _attempt = null;
        await job.RunNowAsync();
        await Eventually.IsTrueAsync("the tick is over", IsOverAsync, interval);

        async Task<bool> IsOverAsync(CancellationToken token) => _attempt is not null && !_isBusy
            && (IsRetired || await job.GetStatusAsync(token) is { NextAttempt: null, Runs: [{ Result: not RunResult.Running }, ..] })
            && !_isBusy;
    }

    public Task CancelAsync(bool isDeposed)
    {
        if (!isDeposed) return Job.CancelRunAsync();
        _host!.Services.GetRequiredService<InMemoryElections>().Depose(_election!);
        return Task.CompletedTask;
    }

    /// <summary>Rents all contexts of the pools, as requests do, and inserts a row with each.</summary>
    public async Task<int> ServeRequestsAsync()
    {
        await using AsyncServiceScope one = _host!.Services.CreateAsyncScope(), other = _host.Services.CreateAsyncScope();
        DbContext[] contexts = [.. new[] { one, other }.SelectMany(scope =>
            new DbContext[] { scope.ServiceProvider.GetRequiredService<Office>(), scope.ServiceProvider.GetRequiredService<Branch>() })];
        contexts.Select(context => context.Database.GetDbConnection()).ShouldBeUnique();
        foreach (DbContext context in contexts)
        {
            context.Database.CurrentTransaction.ShouldBeNull();
            context.Database.CreateExecutionStrategy().RetriesOnFailure.ShouldBe(Trial.Plan.Setup.Retries);
            await context.Database.ExecuteSqlRawAsync("INSERT INTO notes (book, label, amount) VALUES (0, 1, 1)");
        }

        return contexts.Length;
    }

    public async ValueTask DisposeAsync()
    {
        using IHost? host = Interlocked.Exchange(ref _host, null);
        if (host is not null) await host.StopAsync();
    }

    private static string NameOf(Kind kind) => $"{kind}".ToLowerInvariant();

    private void AddTenure(IServiceCollection services)
    {
        int number = Trial.Number;
        TenureBuilder tenure =
            Trial.Plan.Setup.Wiring == Wiring.NoContexts ? services.AddTenure(Lane.Election) : services.AddTenure<Office>(Lane.Election);
        tenure.ConfigureElections(election => election.Configure(options => Candidates.Configure(options, number, isSuccessor)));
        if (Trial.Plan.Kind == Kind.Seed)
        {
            tenure.SeedAtStartup<Work>("seed", $"v{number}", RunAsync);
            return;
        }

        tenure.AddFilter(FilterAsync)
            .UseTenants<Work>(
                (_, _) => Task.FromResult<IEnumerable<string>>([Books.Tenant]),
                (scope, id) => scope.GetRequiredService<CurrentTenant>().Id = id)
            .AddJob<Work>(NameOf(Kind.Job), Schedule.Never, RunAsync, Configure)
            .AddAtomicJob<Work>(NameOf(Kind.AtomicJob), Schedule.Never, RunAsync, Configure)
            .AddTenantJob<Work>(NameOf(Kind.TenantJob), Schedule.Never, (work, _, token) => RunAsync(work, token), Configure)
            .AddAtomicTenantJob<Work>(NameOf(Kind.AtomicTenantJob), Schedule.Never, (work, _, token) => RunAsync(work, token), Configure);

        Task RunAsync(Work work, CancellationToken token) => work.RunAsync(_attempt!.Execution);

        static void Configure(ScheduleOptions options) => options.RetryDelay = TimeSpan.Zero;
    }

    private async Task FilterAsync(RunFilterContext run, RunFilterDelegate next)
    {
        if (IsRetired) return;
        (_isBusy, _election) = (true, run.Tick!.Job);
        Attempt attempt = _attempt = new(Trial, this, run.Tick.Attempt, run.CancellationToken);
        if (run.Tick.Time != _calendar.GetUtcNow()) Trial.Report("generator", $"{attempt} has another tick than its trial: {run.Tick}");
        try
        {
            if (isSuccessor) await Trial.WaitForFormerAsync();
            await attempt.RunAsync(() => next(run));
        }
        finally
        {
            // Another attempt would only fail in the same way.
            if (!attempt.IsDisturbed) run.StopRetrying();
            _isBusy = false;
        }
    }
}
