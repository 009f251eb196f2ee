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
    private readonly TenureBuilder _shop;

    public JobRegistrationTests() => _shop = _builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton(_sessions)
        .AddScoped<Session>().AddTenure("shop").WithoutDatabase(election => election.UseInMemory());

    [Fact]
    public async Task Each_run_has_a_scope_of_its_own_and_each_job_has_its_name()
    {
        _builder.Services.UseInMemoryElections();
        _shop.AddJob<Job>("a", "@every 12h", (job, _) => job.RunAsync())
            .AddJob<Job>("b", "@daily", (job, _) => job.RunAsync());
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
    [InlineData("a:Cron=@daily", "Job 'a': Jobs:a:Cron is not an option of a schedule")]
    [InlineData("a:Expression=0 0 30 2 *", "Job 'a': Expression: '0 0 30 2 *' never comes")]
    [InlineData("a:TimeZone=Berlin", "Job 'a': TimeZone: 'Berlin' is not a time zone")]
    [InlineData("a:Attempts=0", "Job 'a': Attempts: it must be from 1 to 1000.")]
    [InlineData("a:Missed=Some", "Job 'a': Jobs:a:Missed: 'Some' must be one of Latest, All, None.")]
    [InlineData("a:RetryDelay=30", "Job 'a': Jobs:a:RetryDelay: '30' must be a duration")]
    public async Task A_host_with_a_bad_schedule_does_not_start(string setting, string message)
    {
        string[] pair = setting.Split('=');
        _builder.Configuration.AddInMemoryCollection([new($"Jobs:{pair[0]}", pair[1])]);
        _shop.AddJob<Job>("a", "@daily", (job, _) => job.RunAsync())
            .Configure(options => options.ConfigureJobs(_builder.Configuration.GetSection("Jobs")));
        using IHost host = _builder.Build();

        OptionsValidationException refused = await Should.ThrowAsync<OptionsValidationException>(host.StartAsync());

        refused.Failures.ShouldHaveSingleItem().ShouldStartWith(message);
    }

    [Fact]
    public async Task A_host_does_not_start_if_it_cannot_create_the_job()
    {
        _shop.AddJob<NeedyJob>("a", "@daily", (job, _) => Task.FromResult(job.Address));
        using IHost host = _builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("NeedyJob needs a Uri");
    }

    [Theory]
    [InlineData(true, "The container's TimeProvider has not moved")]
    [InlineData(false, "The leases follow the fake clock")]
    public async Task A_test_that_is_set_up_wrongly_is_notified(bool hasRealLeases, string message)
    {
        if (hasRealLeases) _builder.Services.UseInMemoryElections();
        _shop.AddJob<Job>("a", "@daily", (job, _) => job.RunAsync());
        using IHost host = _builder.Build();
        await host.StartAsync();

        Task advanced = host.Services.AdvanceJobsAsync(TimeSpan.FromDays(7), new FakeTimeProvider().Advance);

        (await Should.ThrowAsync<InvalidOperationException>(advanced)).Message.ShouldStartWith(message);
        await host.StopAsync();
    }

    private sealed class Session : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Job(Session session, List<Session> sessions)
    {
        public Task RunAsync()
        {
            lock (sessions) sessions.Add(session);
            return Task.CompletedTask;
        }
    }

    private sealed record NeedyJob(Uri Address);
}
