using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>How a set is configured, and what it refuses at the startup.</summary>
public sealed class JobSetRegistrationTests
{
    [Fact]
    public async Task The_configuration_overrides_a_job_and_that_overrides_the_defaults()
    {
        await using SetReplicas replicas = new();
        await replicas.StartAsync("a", jobs => jobs
            .Configure(options => options.ConfigureJobs(Section(("off:Enabled", "false"), ("moved", "0 4 * * *"))))
            .AddJob("off", "@hourly", replicas.Run)
            .AddJob("moved", "0 2 * * *", replicas.Run)
            .AddJob("own", "0 2 * * *", replicas.Run, job => job.TimeZone = "UTC")
            .Configure(options => options.ConfigureJobDefaults(job => job.TimeZone = "Europe/Berlin")));

        await replicas.AdvanceAsync(Hour * 5);

        replicas.Ticks.ShouldBe(["moved 03:00", "own 02:00"]);
        await replicas.LogsAsync("job 'off' is not enabled on this replica");
    }

    [Theory]
    [InlineData("a", "61 * * * *", "Job 'a': Expression: '61 * * * *' is not a valid cron expression")]
    [InlineData("a:Enable", "false", "Jobs:a:Enable is not an option of a schedule")]
    [InlineData("c:Enabled", "false", "the set has no job 'c'")]
    [InlineData("a:HistoryLength", "1001", "HistoryLength: 1001 must be from 20 to 1000")]
    [InlineData("b:FormerName", "a", "Job 'b': the name 'a' is also used by the job 'a'")]
    [InlineData("b:FormerName", "shop", "also used by a job set of this host")]
    public async Task A_wrong_option_stops_the_startup(string key, string value, string message)
    {
        await using SetReplicas replicas = new();

        Task start = replicas.StartAsync("a", jobs => jobs
            .AddJob("a", "@hourly", replicas.Run)
            .AddJob("b", "@hourly", replicas.Run)
            .Configure(options => options.ConfigureJobs(Section((key, value)))));

        (await start.ShouldThrowAsync<OptionsValidationException>()).Message.ShouldContain(message);
    }

    [Fact]
    public void An_application_and_an_election_with_the_same_name_get_advice()
    {
        ServiceCollection services = [];
        Add(services.AddTenure("shop"), "job");
        services.AddLeaderElection("relay");

        Should.Throw<ArgumentException>(() => services.AddLeaderElection("shop")).Message
            .ShouldMatch("'shop' was added before.*AddTenure");
        Should.Throw<ArgumentException>(() => services.AddTenure("relay")).Message
            .ShouldMatch("The election 'relay' was added before. Give each its own name.*AddTenure");
    }

    [Fact]
    public void A_wrong_call_is_refused_at_once()
    {
        TenureBuilder jobs = new ServiceCollection().AddTenure("shop");
        Add(jobs, "0");

        Should.Throw<InvalidOperationException>(() => Add(jobs, "0")).Message.ShouldContain("for a job twice");
        Should.Throw<ArgumentException>(() => Add(jobs, new string('a', 201))).Message.ShouldContain("200 characters");
        for (int number = 1; number < 50_000; number++) Add(jobs, $"{number}");
        Should.Throw<InvalidOperationException>(() => Add(jobs, "more")).Message.ShouldContain("may have 50000 jobs");
    }

    private static void Add(TenureBuilder jobs, string name) => jobs.AddJob<IServiceProvider>(name, "@daily", (_, _) => Task.CompletedTask);

    private static IConfigurationSection Section(params (string Key, string Value)[] values) => new ConfigurationBuilder()
        .AddInMemoryCollection(values.Select(each => KeyValuePair.Create($"Jobs:{each.Key}", (string?)each.Value)))
        .Build().GetSection("Jobs");
}
