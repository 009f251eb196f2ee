using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Schedules;

public sealed class JobRegistrationTests
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly FakeTimeProvider _clock = new();
    private readonly List<Session> _sessions = [];

    public JobRegistrationTests() => _builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton(_sessions).AddScoped<Session>();

    [Fact]
    public async Task Each_run_has_a_scope_of_its_own_and_each_job_has_its_name()
    {
        _builder.Services.UseInMemoryElections();
        _builder.Services.AddLeaderElection("a").RunOnSchedule<Job>(TimeSpan.FromHours(12));
        _builder.Services.AddLeaderElection("b").RunOnSchedule<Job>(Section("Job=@daily"));
        using IHost host = _builder.Build();
        await host.StartAsync();

        await host.Services.AdvanceJobsAsync(TimeSpan.FromDays(7), _clock.Advance);

        _sessions.Distinct().Count(session => session.IsDisposed).ShouldBe(14 + 7);
        (await host.Services.GetRequiredKeyedService<ScheduledJob>("a").GetStatusAsync())!.Expression.ShouldBe("@every 12h");
        Should.Throw<InvalidOperationException>(host.Get<ScheduledJob>).Message
            .ShouldMatch("^There are 2 jobs; .*FromKeyedServices.* or GetRequiredKeyedService<ScheduledJob>");
        await host.StopAsync();
    }

    [Theory]
    [InlineData("Other=1", "Job 'a': the configuration has no section Job.")]
    [InlineData("Job:Cron=@daily", "Job 'a': Job:Cron is not an option of a schedule")]
    [InlineData("Job:Expression=0 0 30 2 *", "Job 'a': Expression: '0 0 30 2 *' never comes")]
    [InlineData("Job=@daily;Job:TimeZone=Berlin", "Job 'a': TimeZone: 'Berlin' is not a time zone")]
    [InlineData("Job=@daily;Job:Attempts=0", "Job 'a': Attempts: it must be from 1 to 1000.")]
    [InlineData("Job=@daily;Job:Missed=Some", "Job 'a': Job:Missed: 'Some' must be one of Latest, All, None.")]
    [InlineData("Job=@daily;Job:RetryDelay=30", "Job 'a': Job:RetryDelay: '30' must be a duration")]
    public async Task A_host_with_a_bad_schedule_does_not_start(string settings, string message)
    {
        _builder.Services.AddLeaderElection("a").UseInMemory().RunOnSchedule<Job>(Section(settings));
        using IHost host = _builder.Build();

        OptionsValidationException refused = await Should.ThrowAsync<OptionsValidationException>(host.StartAsync());

        refused.Failures.ShouldHaveSingleItem().ShouldStartWith(message);
    }

    [Fact]
    public async Task A_host_does_not_start_if_it_cannot_create_the_job()
    {
        _builder.Services.AddLeaderElection("a").UseInMemory().RunOnSchedule<NeedyJob>("@daily");
        using IHost host = _builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("NeedyJob needs a Uri");
    }

    [Fact]
    public void An_election_has_one_job() =>
        Should.Throw<InvalidOperationException>(
            () => _builder.Services.AddLeaderElection("a").RunOnSchedule<Job>("@daily").RunOnSchedule<Job>("@hourly"))
            .Message.ShouldStartWith("Election 'a' already has a job");

    [Theory]
    [InlineData(true, "The container's TimeProvider has not moved")]
    [InlineData(false, "The leases follow the fake clock")]
    public async Task A_test_that_is_set_up_wrongly_is_notified(bool hasRealLeases, string message)
    {
        if (hasRealLeases) _builder.Services.UseInMemoryElections();
        _builder.Services.AddLeaderElection("a").UseInMemory().RunOnSchedule<Job>("@daily");
        using IHost host = _builder.Build();
        await host.StartAsync();

        Task advanced = host.Services.AdvanceJobsAsync(TimeSpan.FromDays(7), new FakeTimeProvider().Advance);

        (await Should.ThrowAsync<InvalidOperationException>(advanced)).Message.ShouldStartWith(message);
        await host.StopAsync();
    }

    private static IConfigurationSection Section(string settings) => new ConfigurationBuilder()
        .AddInMemoryCollection(settings.Split(';').Select(line => line.Split('=')).ToDictionary(pair => pair[0], string? (pair) => pair[1]))
        .Build()
        .GetSection("Job");

    private sealed class Session : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Job(Session session, List<Session> sessions) : IScheduledWork
    {
        public Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost)
        {
            lock (sessions) sessions.Add(session);
            return Task.CompletedTask;
        }
    }

    private sealed class NeedyJob(Uri address) : IScheduledWork
    {
        public Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) => Task.FromResult(address);
    }
}
