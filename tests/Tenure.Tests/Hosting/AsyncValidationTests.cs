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

    private static async Task<bool> IsReachableAsync(MailOptions options, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return options.Server == "mail";
    }

    private sealed class MailOptions
    {
        public string Server { get; set; } = "mail";
    }

    private sealed class Mailer : BackgroundService
    {
        public Mailer(IOptionsMonitor<MailOptions> options) => options.CurrentValue.Server.ShouldBe("mail");

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
