using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

public sealed class RunFilterTests : IAsyncLifetime
{
    private static readonly AsyncLocal<string?> Ambient = new();

    private readonly SetReplicas _replicas = new() { Work = (_, _) => throw new IOException() };
    private readonly ConcurrentQueue<bool> _wasLast = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Theory]
    [InlineData("tenant job", "acme")]
    [InlineData("names", "acme")]
    [InlineData("job", "none")]
    [InlineData("partitions", "none")]
    [InlineData("leader", "none")]
    public async Task The_filters_run_once_in_their_order_before_the_work_is_created(string kind, string tenant)
    {
        TaskCompletionSource<string> created = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = builder.Services.UseInMemoryElections().AddSingleton(created).AddScoped(_ => new List<string>())
            .ConfigureAll<GroupOptions>(group => group.SettleTime = TimeSpan.Zero);
        if (kind == "job") Shop().AddJob<Work>("bill", "@every 1s", (_, _) => Task.CompletedTask);
        if (kind == "tenant job")
        {
            Shop().UseTenants<Source>((source, token) => source.GetNamesAsync(token))
                .AddTenantJob<Work>("bill", "@every 1s", (_, _, _) => Task.CompletedTask);
        }

        if (kind == "names") Election().RunForEachName<Work, Source>();
        if (kind == "partitions") Election().RunForEachPartition<Work>(1);
        if (kind == "leader") Election().RunWhileLeader<Work>();
        using IHost host = builder.Build();
        await host.StartAsync();

        (await created.Task.WaitAsync(Eventually.Deadline)).ShouldBe($"{tenant}: first, second after 1");
        await host.StopAsync();

        TenureBuilder Shop() =>
            services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory()).AddFilter(FirstAsync).AddFilter<SecondFilter>();

        LeaderElectionBuilder Election() => services.AddLeaderElection("shop").AddRunFilter(FirstAsync).AddRunFilter<SecondFilter>();

        static async Task FirstAsync(RunFilterContext context, RunFilterDelegate next)
        {
            await Task.Yield();
            Ambient.Value += context.Tenant ?? "none";
            context.Services.GetRequiredService<List<string>>().Add("first");
            await next(context);
        }
    }

    [Fact]
    public async Task A_filter_that_cannot_be_created_stops_the_start() =>
        (await Should.ThrowAsync<OptionsValidationException>(
            _replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", _replicas.Run).AddFilter<SecondFilter>())))
        .Message.ShouldContain("SecondFilter needs a");

    [Theory]
    [InlineData(false, new[] { false, false, true })]
    [InlineData(true, new[] { false, true })]
    public async Task A_filter_knows_the_last_attempt_and_cannot_hide_the_failure(bool untilNextTick, bool[] wasLast)
    {
        await StartAsync(NoteAsync, job =>
        {
            job.RetryUntilNextTick = untilNextTick;
            job.RetryDelay = Hour * (untilNextTick ? 0.4 : 0.1);
        });

        await _replicas.AdvanceAsync(Hour * 1.9);

        _wasLast.ShouldBe(wasLast);
        (await _replicas.StatusAsync("job", _ => true)).FailedTicks.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_tick_whose_retries_were_stopped_is_listed_as_failed_and_can_run_again()
    {
        await StartAsync((context, next) =>
        {
            if (!context.Tick!.IsRerun) context.StopRetrying();
            return NoteAsync(context, next);
        });

        await _replicas.AdvanceAsync(Hour * 1.2);
        await _replicas.Jobs.GetJob("job").RunAgainAsync((await _replicas.StatusAsync("job", _ => true)).FailedTicks.Single());
        await _replicas.AdvanceAsync(Hour * 0.5);

        _wasLast.ShouldBe([true, false, false, true]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_operator_ends_the_attempts_but_a_deployment_does_not(bool isDeployment)
    {
        _replicas.Work = async (_, lost) => await Task.Delay(Timeout.Infinite, lost).SuppressThrowing();
        IHost host = await StartAsync((context, next) =>
        {
            if (isDeployment) context.StopRetrying();
            return NoteAsync(context, next);
        });
        await _replicas.Jobs.GetJob("job").RunNowAsync();
        await _replicas.StartsAsync(1);

        await (isDeployment ? host.StopAsync() : _replicas.Jobs.GetJob("job").CancelRunAsync());

        JobStatus status = await _replicas.StatusAsync("job", job => job.Runs[0].Result != RunResult.Running);
        await Eventually.IsTrueAsync("the filter has seen the end", () => !_wasLast.IsEmpty);
        _wasLast.ShouldBe([!isDeployment]);
        (status.NextAttempt is not null).ShouldBe(isDeployment);
    }

    [Theory]
    [InlineData("skips", 0, null)]
    [InlineData("does not await", 1, nameof(IOException))]
    [InlineData("retries", 1, nameof(InvalidOperationException))]
    [InlineData("replaces", 1, nameof(IOException))]
    public async Task The_work_starts_at_most_once_and_its_exception_is_not_lost(string filter, int starts, string? error)
    {
        await StartAsync(async (context, next) =>
        {
            if (filter == "skips") return;
            Task work = next(context);
            if (filter == "does not await") return;
            await work.SuppressThrowing();
            await (filter == "retries" ? next(context) : throw new FormatException());
        });

        await _replicas.AdvanceAsync(Hour);

        (await _replicas.StatusAsync("job", _ => true)).Runs.Single().Error.ShouldBe(error);
        _replicas.Started.Count.ShouldBe(starts);
        if (filter == "replaces") await _replicas.LogsAsync("have both thrown");
    }

    [Fact]
    public async Task Work_that_outlasts_its_failed_filter_is_reported()
    {
        TaskCompletionSource end = new();
        _replicas.Work = (_, _) => end.Task;
        IHost host = await StartAsync((context, next) => next(context).WaitAsync(TimeSpan.Zero));

        await _replicas.Jobs.GetJob("job").RunNowAsync();

        (await ReportsAsync(host, "its work still runs")).Description!.ShouldContain("'job'");
        end.SetException(new IOException());
        await _replicas.LogsAsync("have both thrown");
    }

    private Task<IHost> StartAsync(Func<RunFilterContext, RunFilterDelegate, Task> filter, Action<ScheduleOptions>? configure = null) =>
        _replicas.StartAsync("a", jobs => jobs.Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 3))
            .AddJob("job", "@hourly", _replicas.Run, configure).AddFilter(filter));

    private async Task NoteAsync(RunFilterContext context, RunFilterDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (Exception)
        {
            _wasLast.Enqueue(context.IsLastAttempt);
        }
    }

    private sealed class SecondFilter(List<string> steps) : IRunFilter
    {
        private readonly int _stepsAtCreation = steps.Count;

        public Task InvokeAsync(RunFilterContext context, RunFilterDelegate next)
        {
            steps.Add($"second after {_stepsAtCreation}");
            return next(context);
        }
    }

    private sealed class Work : IPartitionWork, ILeaderWork
    {
        public Work(List<string> steps, TaskCompletionSource<string> created) =>
            created.TrySetResult($"{Ambient.Value}: {string.Join(", ", steps)}");

        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => Task.CompletedTask;

        public Task RunAsync(Leadership leadership, CancellationToken lost) => Task.CompletedTask;
    }

    private sealed class Source : INameSource
    {
        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IEnumerable<string>>(["acme"]);
    }
}
