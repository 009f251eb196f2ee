using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure resign</c> for a leader that does not notice it. Its lease never expires in a test.</summary>
[Trait("Category", "Liveness")]
public sealed class ResignTests : IDisposable
{
    private const string Waits = "an operator has made the former leader resign; waiting up to";

    private readonly GroupProcesses _orders = new();

    public void Dispose() => _orders.Dispose();

    [Theory]
    [InlineData("--lease 600")]
    [InlineData("--lease 600 --partitions 1")]
    [InlineData("--lease 600 --schedule @every_second --attempts 2")]
    public async Task The_next_command_waits_until_a_paused_leader_has_ended_its_own(string options)
    {
        await using ChildProcess first = _orders.Start("a", options, "echo $$; exec sleep 600");
        int command = int.Parse((await first.Output.WaitForLinesAsync(1))[0], CultureInfo.InvariantCulture);
        first.Send(Signal.Stop);

        await ResignAsync((await _orders.Group.GetAsync()).Members is [var member, ..] ? $"orders.seat-{member.Seat}" : "orders");
        await using ChildProcess next = _orders.Start("b", options, $"[ -e /proc/{command} ] && echo beside || echo alone; exec sleep 600");

        // The machine's lock would hold the command back too, but with another message.
        (await SaysAsync(next, "former leader")).ShouldContain(Waits);
        first.Send(Signal.Continue);
        await Eventually.IsTrueAsync("a command starts", () => first.Output.Lines.Count + next.Output.Lines.Count > 1);
        next.Output.Lines.ShouldNotContain("beside");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leader_that_never_confirms_delays_one_successor_unless_it_is_forced(bool isForced)
    {
        await using Leadership silent = await _orders.Election.CampaignAsync();
        await ResignAsync(isForced ? ["orders", "--force"] : ["orders"]);

        (await HasWaitedAsync()).ShouldBe(!isForced);
        (await HasWaitedAsync()).ShouldBeFalse();

        async Task<bool> HasWaitedAsync()
        {
            await using ChildProcess next = _orders.Start("b", "--lease 6", "true");
            (await next.WaitForExitAsync()).ShouldBe(0, next.Errors.ToString());
            return next.Errors.ToString().Contains(Waits, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_job_of_a_host_starts_no_run_for_one_lease()
    {
        TimeSpan lease = TimeSpan.FromSeconds(4);
        await using Leadership silent = await _orders.Election.CampaignAsync();
        await ResignAsync("orders");
        long resigned = TimeProvider.System.GetTimestamp();
        TaskCompletionSource<TimeSpan> ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("orders", options => options.LeaseDuration = lease)
            .UseLocal(local => local.Directory = _orders.Folder["elections"])
            .RunOnSchedule("@every 1s", (_, _, _, _) => Task.FromResult(ran.TrySetResult(TimeProvider.System.GetElapsedTime(resigned))));
        using IHost host = builder.Build();

        await host.StartAsync();

        (await ran.Task.WaitAsync(Eventually.Deadline)).ShouldBeGreaterThan(lease);
        await host.StopAsync();
    }

    private async Task ResignAsync(params string[] arguments) =>
        (await TenureCommand.RunAsync(["resign", .. arguments, "--directory", _orders.Folder["elections"]])).ShouldSucceed();
}
