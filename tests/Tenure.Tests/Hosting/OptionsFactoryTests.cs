using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Tenure.Laws;

namespace Tenure.Tests.Hosting;

/// <summary>A host indexes the steps that configure its options, and an application's own steps work as without the index.</summary>
public sealed class OptionsFactoryTests
{
    private readonly ServiceCollection _services = new();

    [Fact]
    public void An_applications_own_factory_for_all_options_also_creates_those_of_elections()
    {
        ServiceCollection services = new();
        services.AddLeaderElection("work", options => options.CandidateId = "encrypted");
        services.AddTransient(typeof(IOptionsFactory<>), typeof(DecryptingFactory<>));
        using ServiceProvider provider = services.BuildServiceProvider();

        provider.OptionsOf<LeaderElectionOptions>("work").CandidateId.ShouldBe("decrypted");
    }

    [Fact]
    public void Steps_run_in_the_order_of_their_registration_and_only_for_their_name()
    {
        _services.PostConfigure("work", Append("6"));
        _services.ConfigureAll<LeaderElectionOptions>(options => options.CandidateId = "0");
        LeaderElectionBuilder work = _services.AddLeaderElection("work", Append("1"));
        _services.AddLeaderElection("other", Append("x"));
        _services.Configure(Append("unnamed"));
        _services.ConfigureAll(Append("2"));
        _services.AddOptions<LeaderElectionOptions>("work").Configure<IServiceProvider>((options, _) => Append("3")(options));
        _services.AddSingleton<IConfigureOptions<LeaderElectionOptions>>(new StepThatIgnoresItsName());
        _services.PostConfigureAll(Append("7"));
        work.Configure(Append("5"));
        using ServiceProvider provider = _services.BuildServiceProvider();

        provider.OptionsOf<LeaderElectionOptions>("work").CandidateId.ShouldBe("01234567");
        provider.OptionsOf<LeaderElectionOptions>("other").CandidateId.ShouldBe("0x247");
    }

    [Fact]
    public void An_application_can_add_a_rule()
    {
        _services.AddLeaderElection("work");
        _services.AddOptions<LeaderElectionOptions>("work").Validate(options => options.Address is not null, "no address");
        using ServiceProvider provider = _services.BuildServiceProvider();

        Should.Throw<OptionsValidationException>(() => provider.OptionsOf<LeaderElectionOptions>("work"))
            .Message.ShouldBe("no address");
    }

    /// <summary>An application may keep options for the candidates that it creates later.</summary>
    [Fact]
    public void Options_are_also_validated_under_a_name_that_is_no_election()
    {
        _services.AddLeaderElection("work");
        _services.Configure<LeaderElectionOptions>("tenants", options => options.LeaseDuration = TimeSpan.Zero);
        using ServiceProvider provider = _services.BuildServiceProvider();

        Should.Throw<OptionsValidationException>(() => provider.OptionsOf<LeaderElectionOptions>("tenants"))
            .Message.ShouldBe("Election 'tenants': LeaseDuration: 00:00:00 must be positive.");
    }

    [Fact]
    public void Steps_for_all_names_run_once_without_a_name()
    {
        _services.ConfigureAll<LeaderElectionOptions>(options => options.CandidateId = "0").ConfigureAll(Append("1"));
        _services.AddLeaderElection("work");
        using ServiceProvider provider = _services.BuildServiceProvider();

        provider.GetRequiredService<IOptionsFactory<LeaderElectionOptions>>().Create(null!).CandidateId.ShouldBe("01");
    }

    [Fact]
    public void The_container_reports_a_validator_that_depends_on_its_own_options()
    {
        _services.AddLeaderElection("work");
        _services.AddSingleton<IValidateOptions<LeaderElectionOptions>, CircularValidator>();
        ServiceProviderOptions validated = new() { ValidateOnBuild = true };

        Should.Throw<AggregateException>(() => _services.BuildServiceProvider(validated))
            .Message.ShouldContain("circular dependency");
    }

    /// <summary>Steps that the index did not recognize would be sorted and copied for each election.</summary>
    [Fact]
    public void The_options_of_one_election_cost_no_more_among_a_thousand()
    {
        long alone = BytesToCreateOptions(elections: 1);

        BytesToCreateOptions(elections: 1000).ShouldBeLessThan(alone + 4000);
    }

    private static long BytesToCreateOptions(int elections)
    {
        ServiceCollection services = new();
        for (int number = 0; number < elections; number++) services.AddLeaderElection($"{number}").UseEtcd("127.0.0.1:1");
        using ServiceProvider provider = services.BuildServiceProvider();
        var factory = provider.GetRequiredService<IOptionsFactory<EtcdOptions>>().ShouldBeOfType<IndexedOptionsFactory<EtcdOptions>>();
        return Allocations.Of(() => factory.Create("0"));
    }

    private static Action<LeaderElectionOptions> Append(string step) => options => options.CandidateId += step;

    private sealed class StepThatIgnoresItsName() : ConfigureNamedOptions<LeaderElectionOptions>("third", null)
    {
        public override void Configure(string? name, LeaderElectionOptions options) => Append("4")(options);
    }

    private sealed class CircularValidator(IOptionsMonitor<LeaderElectionOptions> all)
        : IValidateOptions<LeaderElectionOptions>
    {
        public ValidateOptionsResult Validate(string? name, LeaderElectionOptions options) =>
            options == all.CurrentValue ? ValidateOptionsResult.Skip : ValidateOptionsResult.Success;
    }

    private sealed class DecryptingFactory<T>(IEnumerable<IConfigureOptions<T>> steps) : IOptionsFactory<T>
        where T : class
    {
        public T Create(string name)
        {
            T options = new OptionsFactory<T>(steps, []).Create(name);
            if (options is LeaderElectionOptions { CandidateId: "encrypted" } election) election.CandidateId = "decrypted";
            return options;
        }
    }
}
