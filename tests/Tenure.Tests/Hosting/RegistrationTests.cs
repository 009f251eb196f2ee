using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

public sealed class RegistrationTests
{
    private readonly ServiceCollection _services = new();

    [Fact]
    public void An_only_election_needs_no_name()
    {
        _services.AddLeaderElection("a").UseEtcd("http://127.0.0.1:2379");
        using ServiceProvider provider = _services.BuildServiceProvider();

        ILeaderElection election = provider.GetRequiredService<ILeaderElection>();

        election.Name.ShouldBe("a");
        provider.GetRequiredKeyedService<ILeaderElection>("a").ShouldBeSameAs(election);
    }

    [Fact]
    public void Several_elections_are_requested_by_name()
    {
        _services.AddLeaderElection("a").UseEtcd("http://127.0.0.1:2379");
        _services.AddLeaderElection("b").UseEtcd("127.0.0.1:2379", "127.0.0.1:22379");
        using ServiceProvider provider = _services.BuildServiceProvider();

        provider.GetRequiredKeyedService<ILeaderElection>("b").Name.ShouldBe("b");
        Should.Throw<InvalidOperationException>(() => provider.GetRequiredService<ILeaderElection>())
            .Message.ShouldContain("FromKeyedServices");
    }

    [Fact]
    public void Elections_whose_etcd_is_the_same_share_it()
    {
        EtcdOptions one = new() { Endpoints = { "a:1", "b:1" } }, same = new() { Endpoints = { "a:1", "b:1" } };
        EtcdOptions other = new() { Endpoints = { "a:1", "b:1" }, AttemptTimeout = TimeSpan.FromSeconds(2) };
        using SharedResource<string, EtcdCluster> clusters = new();

        Of(one).ShouldBeSameAs(Of(same));
        Of(one).ShouldNotBeSameAs(Of(other));

        EtcdCluster Of(EtcdOptions etcd) =>
            clusters.Acquire(etcd.Identity, () => new EtcdCluster(etcd, ElectionRuntime.Of(null), NullLogger.Instance)).Value;
    }

    [Fact]
    public void An_election_cannot_be_added_twice()
    {
        _services.AddLeaderElection("a");

        Should.Throw<ArgumentException>(() => _services.AddLeaderElection("a")).Message.ShouldContain("added before");
    }

    [Theory]
    [InlineData("LeaseDuration", 100, 30, "a")]
    [InlineData("RenewInterval", 10_000, 5_000, "a")]
    [InlineData("CandidateId", 10_000, 1_000, "")]
    public async Task Options_that_break_a_rule_stop_the_host_with_the_key_and_the_rule(
        string key, int leaseMs, int renewMs, string candidate)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work", options =>
        {
            options.LeaseDuration = TimeSpan.FromMilliseconds(leaseMs);
            options.RenewInterval = TimeSpan.FromMilliseconds(renewMs);
            options.CandidateId = candidate;
        }).UseEtcd("http://127.0.0.1:2379");
        using IHost host = builder.Build();

        OptionsValidationException refused = await Should.ThrowAsync<OptionsValidationException>(host.StartAsync());

        refused.Message.ShouldContain("Election 'work'");
        refused.Message.ShouldContain(key);
        refused.ToString().Split('\n').ShouldHaveSingleItem("it is all that an operator sees");
    }

    [Theory]
    [InlineData("ftp://host:1")]
    [InlineData("http://host:1/path")]
    [InlineData("http://")]
    [InlineData("host:port")]
    [InlineData("host")]
    [InlineData("http://127.0.0.1")]
    [InlineData("https://[::1]/")]
    public async Task An_address_that_is_none_stops_the_host(string endpoint)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UseEtcd(endpoint);
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain($"Endpoints: '{endpoint}'");
    }

    [Fact]
    public void Without_a_container_the_same_rules_hold()
    {
        EtcdOptions nowhere = new();

        Should.Throw<OptionsValidationException>(() => LeaderElection.CreateEtcd("work", nowhere)).Message.ShouldContain("Endpoints");
        Should.Throw<ArgumentException>(() => LeaderElection.CreateEtcd("", nowhere));
    }

    [Fact]
    public async Task A_host_whose_directory_nobody_fenced_does_not_start()
    {
        using TempFolder folder = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddFencedDirectory(folder["data"]);
        using IHost host = builder.Build();

        FenceException missing = await Should.ThrowAsync<FenceException>(host.StartAsync());

        missing.Problem.ShouldBe(FenceProblem.NotProvisioned);
        missing.ToString().Split('\n').ShouldHaveSingleItem("it is all that an operator sees");
    }

    [Theory]
    [InlineData("the data", "'", "report", "report")]
    [InlineData("data", "", "ELECTION", "report", "invoice")]
    [InlineData("data", "", "ELECTION")]
    public async Task Whoever_forgot_the_fence_can_copy_the_command_that_creates_it(
        string name, string quote, string scope, params string[] elections)
    {
        using TempFolder folder = new();
        using IHost host = HostWith(folder[name], elections);

        FenceException missing = await Should.ThrowAsync<FenceException>(host.StartAsync());

        missing.Message.ShouldEndWith($": tenure fence provision {quote}{folder[name]}{quote} --scope {scope}");
    }

    [Fact]
    public async Task A_fence_that_would_refuse_every_leader_of_the_host_stops_the_host_and_can_be_corrected()
    {
        using TempFolder folder = new();
        await FencedDirectory.ProvisionAsync(folder["reports"], "reports");
        using IHost host = HostWith(folder["reports"], "report");

        FenceException wrong = await Should.ThrowAsync<FenceException>(host.StartAsync());

        wrong.Problem.ShouldBe(FenceProblem.WrongScope);
        wrong.ToString().Split('\n').ShouldHaveSingleItem("it is all that an operator sees").ShouldEndWith(
            $"'{folder["reports"]}' has a fence for the election 'reports', but this host has 'report'. "
            + $"Change the fence: tenure fence provision {folder["reports"]} --scope report");
        await FencedDirectory.ProvisionAsync(folder["reports"], "report");
        using IHost corrected = HostWith(folder["reports"], "invoice", "report");
        await corrected.StartAsync();
    }

    [Fact]
    public async Task A_fence_of_another_election_that_is_in_use_is_not_to_be_changed()
    {
        using TempFolder folder = new();
        FencedDirectory directory = await FencedDirectory.ProvisionAsync(folder["reports"], "reports");
        await directory.RaiseAsync(FencingToken.Create("reports", 1, "a"));
        using IHost host = HostWith(folder["reports"], "report");

        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Message.ShouldEndWith("use another directory.");
    }

    [Fact]
    public async Task A_host_without_an_election_serves_the_leaders_of_others()
    {
        using TempFolder folder = new();
        await FencedDirectory.ProvisionAsync(folder["reports"], "reports");
        using IHost host = HostWith(folder["reports"]);

        await host.StartAsync();
    }

    [Fact]
    public async Task A_configuration_says_how_a_candidate_takes_part()
    {
        _services.AddLeaderElection("work").UseInMemory().Configure(Settings(
            ("LeaseDuration", "00:00:30"),
            ("renewInterval", "00:00:05"),
            ("ClockDrift", "0.02"),
            ("CandidateId", "me"),
            ("Preference", "standby")));
        await using ServiceProvider provider = _services.BuildServiceProvider();

        LeaderElectionOptions options = provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("work");

        (options.LeaseDuration, options.RenewInterval).ShouldBe((TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(5)));
        (options.ClockDrift, options.CandidateId, options.Preference).ShouldBe((0.02, "me", Preference.Standby));
    }

    [Fact]
    public void The_documented_configuration_has_every_option_with_its_default()
    {
        IConfigurationSection documented = new ConfigurationBuilder()
            .AddJsonFile(Path.Combine(SourceTree.Root, "docs", "appsettings.json")).Build().GetSection("Election");
        LeaderElectionOptions usual = new(), read = new();

        SettingsReader.Apply("work", documented, read);

        documented.GetChildren().Select(option => option.Key)
            .ShouldBe(typeof(LeaderElectionOptions).GetProperties().Select(option => option.Name), ignoreOrder: true);
        read.ShouldBeEquivalentTo(usual);
    }

    [Theory]
    [InlineData(
        "LeaseDuration",
        "30",
        "Billing:LeaseDuration: '30' must be a duration with units, such as 30s, 5m or 1h30m, or as hh:mm:ss.")]
    [InlineData(
        "DrainTimeout",
        "",
        "Billing:DrainTimeout: '' must be a duration with units, such as 30s, 5m or 1h30m, or as hh:mm:ss.")]
    [InlineData("Preference", "1", "Billing:Preference: '1' must be one of None, Preferred, Standby.")]
    [InlineData("LeaseDurration", "00:00:30",
        "Billing:LeaseDurration is not an option of an election; there are CandidateId, Address, LeaseDuration, "
        + "RenewInterval, DrainTimeout, RetryDelay, ClockDrift, CheckClock, Preference, TokensAbove, WarmUp, FastTakeover, "
        + "FastTakeoverEndpoint.")]
    public async Task What_a_configuration_says_and_nobody_understands_stops_the_host(string key, string value, string expected)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UseInMemory().Configure(Settings((key, value)));
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldBe($"Election 'work': {expected}");
    }

    [Fact]
    public void A_section_that_does_not_exist_is_refused_and_an_empty_one_is_not()
    {
        IConfigurationRoot settings =
            new ConfigurationBuilder().AddInMemoryCollection([KeyValuePair.Create("Billing", (string?)null)]).Build();
        _services.AddLeaderElection("work").UseInMemory().Configure(settings.GetSection("Billing"));
        _services.AddLeaderElection("other").UseInMemory().Configure(settings.GetSection("Bill"));
        using ServiceProvider provider = _services.BuildServiceProvider();
        IOptionsMonitor<LeaderElectionOptions> options = provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>();

        options.Get("work").LeaseDuration.ShouldBe(new LeaderElectionOptions().LeaseDuration);
        Should.Throw<OptionsValidationException>(() => options.Get("other")).Message
            .ShouldBe("Election 'other': the configuration has no section Bill.");
    }

    /// <summary>A program may also use the framework's own binder.</summary>
    [Theory]
    [InlineData("AttemptTimeout", "1", "Election 'work', etcd: AttemptTimeout: 1.00:00:00 must be positive and shorter than a day")]
    [InlineData("AttemptTimeuot", "00:00:01", "'AttemptTimeuot'")]
    public async Task What_a_configuration_says_of_a_service_and_cannot_be_meant_stops_the_host(string key, string value, string expected)
    {
        IConfiguration settings = Settings(("Endpoints:0", "http://127.0.0.1:2379"), (key, value));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work")
            .UseEtcd(etcd => settings.Bind(etcd, binder => binder.ErrorOnUnknownConfiguration = true));
        using IHost host = builder.Build();

        (await Should.ThrowAsync<Exception>(host.StartAsync())).Message.ShouldContain(expected);
    }

    /// <summary>The framework's own binder takes a number alone for days.</summary>
    [Fact]
    public void No_duration_is_as_long_as_a_day()
    {
        TimeSpan day = TimeSpan.FromDays(1);
        LeaderElectionOptions options = new() { LeaseDuration = day, RenewInterval = day, DrainTimeout = day, RetryDelay = day };

        string message = Should.Throw<OptionsValidationException>(() => LeaderElection.CreateLocal("work", options: options)).Message;

        foreach (string key in new[] { "LeaseDuration", "RenewInterval", "DrainTimeout", "RetryDelay" })
            message.ShouldContain($"{key}: 1.00:00:00 must be shorter than a day");
    }

    [Fact]
    public async Task An_election_of_which_nobody_says_where_it_is_held_is_reported_once_in_development()
    {
        LineLog log = new();
        foreach (string name in new[] { "nowhere", "nowhere", "here" })
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
            builder.Logging.AddProvider(log);
            LeaderElectionBuilder election = builder.Services.AddLeaderElection(name);
            if (name == "here") election.UseLocal();
            await using ServiceProvider provider = builder.Services.BuildServiceProvider();
            provider.GetRequiredService<ILeaderElection>();
        }

        log.Lines.ShouldHaveSingleItem().Text
            .ShouldStartWith("Election 'nowhere' has no backend and works only among the processes of this ");
    }

    [Theory]
    [InlineData(
        10,
        5.0,
        0.01,
        "RenewInterval: 0:00:05 must be at most 0:00:04.85, or one lost renewal would expire a lease with the LeaseDuration 0:00:10.")]
    [InlineData(
        10,
        null,
        0.3,
        "RenewInterval: 0:00:03.3333333 must be at most 0:00:02.642, or one lost renewal would expire a lease with the "
        + "LeaseDuration 0:00:10.")]
    [InlineData(0.01, null, 0.01, "LeaseDuration: 0:00:00.01 is too short for a ClockDrift of 0.01; the default is 0:00:10.")]
    [InlineData(10, 0.0, 0.01, "RenewInterval: 00:00:00 must be positive.")]
    [InlineData(-1, null, 0.01, "LeaseDuration: -00:00:01 must be positive.")]
    [InlineData(10, null, 1.0, "ClockDrift: 1 must be at least 0 and below 1.")]
    public void The_option_that_breaks_a_rule_is_named_with_a_value_that_fits(double lease, double? renewal, double drift, string expected)
    {
        LeaderElectionOptions options = new()
        {
            LeaseDuration = TimeSpan.FromSeconds(lease),
            RenewInterval = renewal is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            ClockDrift = drift,
        };

        options.Problems().ShouldHaveSingleItem().ShouldBe(expected);
    }

    private static IHost HostWith(string fencedDirectory, params string[] elections)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        foreach (string election in elections) builder.Services.AddLeaderElection(election).UseInMemory();
        builder.Services.AddFencedDirectory(fencedDirectory);
        return builder.Build();
    }

    private static IConfigurationSection Settings(params (string Key, string Value)[] settings) => new ConfigurationBuilder()
        .AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create($"Billing:{setting.Key}", (string?)setting.Value)))
        .Build().GetSection("Billing");
}
