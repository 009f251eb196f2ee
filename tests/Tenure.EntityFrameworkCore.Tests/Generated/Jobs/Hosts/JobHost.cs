using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Cancellation { Timeout, Stop, Deposition }

/// <summary>A host of the job. Like a <see cref="Replica"/>, it never learns of its successor.</summary>
internal sealed class JobHost(JobTrial trial, bool isSuccessor) : IAsyncDisposable
{
    private const string JobName = "billing";

    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(7);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMinutes(2);

    private readonly JobApplication _job = trial.Job;
    private readonly StoppedCalendar _calendar = new(trial.Number);
    private readonly SkippingClock _clock = new();
    private readonly Channel<Attempt> _attempts = Channel.CreateUnbounded<Attempt>();
    private readonly ConcurrentDictionary<string, Channel<(bool HasSucceeded, bool IsFinal)>> _results = [];
    private IHost? _host;
    private Task? _stopped;
    private Func<Task>? _atomicMethod;

    public JobTrial Trial => trial;

    public bool IsSuccessor => isSuccessor;

    /// <summary>Whether the successor continues after the present attempt.</summary>
    public bool IsRetired { get; set; }

    public Endpoint Endpoint => (isSuccessor ? trial.Lane.Direct : trial.Lane.Relayed)[Place.Main];

    public Hooks Hooks { get; } = new();

    public ConcurrentQueue<string> Warnings { get; } = [];

    private ScheduledJob Scheduled => _host!.Services.GetRequiredService<JobSet>().GetJob(JobName);

    /// <summary>Starts the host, and requests the first tick.</summary>
    public async Task StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(new TrialLog(LogLevel.Information, OnEvent));
        builder.Logging.AddProvider(new TrialLog(LogLevel.Warning, OnWarning));
        builder.Services.AddSingleton<TimeProvider>(_calendar).UseInMemoryElections(new(_clock));
        if (_job.Has(Habits.TenureFirst)) AddTenure(builder.Services);
        AddContexts(builder.Services);
        if (!_job.Has(Habits.TenureFirst)) AddTenure(builder.Services);
        _host = builder.Build();
        await _host.StartAsync();
        await Eventually.IsTrueAsync("the job exists", async token => await Scheduled.GetStatusAsync(token) != null);
        await Scheduled.RunNowAsync();
    }

    /// <summary>Requests a past tick or a new one.</summary>
    public async Task RequestTickAsync(Tick? past)
    {
        await Eventually.IsTrueAsync("the result is stored", async token =>
            (await Scheduled.GetStatusAsync(token))!.Runs.All(run => run.Result != RunResult.Running));
        _calendar.MoveToNextTick();
        await (past is null ? Scheduled.RunNowAsync() : Scheduled.AllowRepeats().RunAgainAsync(past));
    }

    /// <summary>Waits until Tenure has reported the result of one more attempt.</summary>
    public async Task<Attempt> NextAttemptAsync()
    {
        Attempt attempt = await _attempts.Reader.ReadAsync();
        (attempt.HasSucceeded, attempt.IsFinal) = await ResultsOf($"{attempt.Tick.Attempt}").Reader.ReadAsync();
        return attempt;
    }

    public Task RequestAsync(Func<Sales, Task> serve) => Callback.RunAsync(async () =>
    {
        await using AsyncServiceScope scope = _host!.Services.CreateAsyncScope();
        await serve(scope.ServiceProvider.GetRequiredService<Sales>());
    });

    public Task CancelAsync(Cancellation cause, Attempt attempt)
    {
        if (cause == Cancellation.Stop) _ = StopAsync();
        if (cause == Cancellation.Deposition)
            _host!.Services.GetRequiredService<InMemoryElections>().Depose(attempt.Tick.Job);
        return Eventually.IsTrueAsync("the run is cancelled", () =>
        {
            if (attempt.Lost.IsCancellationRequested) return true;
            if (cause != Cancellation.Deposition) _clock.Skip(cause == Cancellation.Stop ? DrainTimeout : RunTimeout);
            return false;
        });
    }

    public Task StopAsync() => _stopped ??= Callback.RunAsync(() => _host?.StopAsync() ?? Task.CompletedTask);

    public async ValueTask DisposeAsync()
    {
        using (_host) await StopAsync();
    }

    private void AddContexts(IServiceCollection services)
    {
        services.AddDbContext<Accounting>(Configure);
        if (_job.Has(Habits.Pool)) services.AddDbContextPool<Sales>(ConfigureSales);
        else services.AddDbContext<Sales>(ConfigureSales);
        services.AddSingleton<IDbContextFactory<Sales>>(provider =>
            new PooledDbContextFactory<Sales>(provider.GetRequiredService<DbContextOptions<Sales>>()));

        void Configure(DbContextOptionsBuilder options)
        {
            trial.Lane.Server.Configure(TestContext.AllowMany(options), Endpoint.ConnectionString, _job.Has(Habits.Retries));
            if (_job.Has(Habits.Interceptors)) options.AddInterceptors(new SessionSetup());
        }

        void ConfigureSales(DbContextOptionsBuilder options)
        {
            Configure(options);
            if (_job.Has(Habits.Interceptors)) options.AddInterceptors(new Auditor());
            if (_job.Has(Traits.NeedsHooks)) options.AddInterceptors(Hooks);
        }
    }

    private void AddTenure(IServiceCollection services)
    {
        TenureBuilder tenure = services.AddTenure<Sales>(Lane.Election).ConfigureElections(election => election.Configure(options =>
        {
            Candidates.Configure(options, trial.Number, isSuccessor);
            options.DrainTimeout = DrainTimeout;
        }));
        if (_job.Has(Habits.NamesBothContexts)) services.AddTenure<Accounting>(Lane.Election);
        if (_job.IsAtomic)
            tenure.AddFilter(FilterAsync).AddAtomicJob<Sales>(JobName, Schedule.Never, (_, _, _) => _atomicMethod!(), ConfigureJob);
        else
            tenure.AddJob<IServiceProvider>(JobName, Schedule.Never, RunPlainAsync, ConfigureJob);
    }

    private void ConfigureJob(ScheduleOptions options)
    {
        options.Attempts = _job.Attempts;
        options.RetryDelay = TimeSpan.Zero;
        options.Timeout = RunTimeout;
    }

    private Task RunPlainAsync(IServiceProvider services, Tick tick, CancellationToken lost) =>
        WorkAsync(services, new(this, tick, Leadership.Current!.Token, lost));

    private Task FilterAsync(RunFilterContext run, RunFilterDelegate next)
    {
        Attempt attempt = new(this, run.Tick!, Leadership.Current!.Token, run.CancellationToken) { RunAtomicAsync = CallAsync };
        return WorkAsync(run.Services, attempt);

        Task CallAsync(Func<Task> method)
        {
            _atomicMethod = method;
            return next(run);
        }
    }

    private async Task WorkAsync(IServiceProvider services, Attempt attempt)
    {
        if (IsRetired) return;
        if (isSuccessor) await trial.WaitForFormerAsync();
        _attempts.Writer.TryWrite(attempt);
        await attempt.RunAsync(services);
    }

    private void OnEvent(string category, EventId id, string text)
    {
        if (id.Name is not ("RunSucceeded" or "RunFailed" or "RunInterrupted")) return;
        ResultsOf(Regex.Match(text, @"attempt (\d+)").Groups[1].Value).Writer
            .TryWrite((id.Name == "RunSucceeded", text.Contains("will not be retried", StringComparison.Ordinal)));
    }

    /// <summary>Each leadership of a job logs from a queue of its own, so a retry's result can overtake that of its predecessor.</summary>
    private Channel<(bool HasSucceeded, bool IsFinal)> ResultsOf(string attempt) =>
        _results.GetOrAdd(attempt, _ => Channel.CreateUnbounded<(bool, bool)>());

    private void OnWarning(string category, EventId id, string text)
    {
        trial.Note($"log: {text}");
        bool explainsFault = id.Name == "DelegateNotRetried" && trial.UsedFaults.Count > 0;
        bool explainsRead = text.Contains("and so misses what it has written") && !_job.IsAtomic
            && _job.Statements.Any(each => each.Text == "a handler reads in its own scope");
        if (category == "Tenure.Dependencies" && !explainsFault && !explainsRead) Warnings.Enqueue(text);
    }
}
