using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

/// <summary>Options with an asynchronous validator cannot be read until the host has validated them.</summary>
public sealed class AsyncValidationTests
{
    [Fact]
    public async Task A_hosted_service_may_read_such_options_in_its_constructor()
    {
        using IHost host = await TestHost.StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync).Services
            .AddHostedService<Mailer>()
            .AddOptions<MailOptions>().Validate(IsReachableAsync).ValidateOnStart());

        await host.BecomesAsync(HealthStatus.Healthy, "leads with token");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_election_may_take_its_options_from_them_in_any_order(bool isElectionFirst)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (!isElectionFirst) builder.Services.AddOptions<MailOptions>().Validate(IsReachableAsync).ValidateOnStart();
        DrainAsLongAsMail(builder.Services.AddLeaderElection("work").UseInMemory());
        if (isElectionFirst) builder.Services.AddOptions<MailOptions>().Validate(IsReachableAsync).ValidateOnStart();
        using IHost host = builder.Build();

        await host.StartAsync();

        host.Get<IOptions<HostOptions>>().Value.ShutdownTimeout.ShouldBe(TimeSpan.FromSeconds(65));
        await Eventually.IsTrueAsync("it leads", () => host.Get<ILeaderStatus>().IsLeader);
    }

    [Fact]
    public async Task Their_failure_is_the_only_error_although_an_election_reads_them()
    {
        using IHost host = TestHost.Build(election => DrainAsLongAsMail(election)
            .AddOptions<MailOptions>().Configure(mail => mail.Server = "other").Validate(IsReachableAsync, "down").ValidateOnStart());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldBe("down");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_options_of_an_election_may_have_such_a_validator(bool isValid)
    {
        using IHost host = TestHost.Build(election => election.RunWhileLeader(TestHost.IdleAsync).Services
            .AddOptions<LeaderElectionOptions>("work").Validate(IsValidAsync, "refused"));

        (await Record.ExceptionAsync(() => host.StartAsync()))?.Message.ShouldBe(isValid ? null : "refused");

        host.Get<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested.ShouldBe(isValid);

        async Task<bool> IsValidAsync(LeaderElectionOptions options, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return isValid;
        }
    }

    private static IServiceCollection DrainAsLongAsMail(LeaderElectionBuilder election) => election.RunWhileLeader(TestHost.IdleAsync)
        .Services.AddOptions<LeaderElectionOptions>("work")
        .Configure<IOptionsMonitor<MailOptions>>((options, mail) => options.DrainTimeout = mail.CurrentValue.Timeout).Services;

    private static async Task<bool> IsReachableAsync(MailOptions options, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return options.Server == "mail";
    }

    private sealed class MailOptions
    {
        public string Server { get; set; } = "mail";

        public TimeSpan Timeout { get; } = TimeSpan.FromMinutes(1);
    }

    private sealed class Mailer : BackgroundService
    {
        public Mailer(IOptionsMonitor<MailOptions> options) => options.CurrentValue.Server.ShouldBe("mail");

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
