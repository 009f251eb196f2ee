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
    private LeaderElection? _claimant;

    public void Dispose()
    {
        _claimant?.Dispose();
        _orders.Dispose();
    }

    [Theory]
    [InlineData("--lease 600")]
    [InlineData("--lease 600 --partitions 1")]
    [InlineData("--lease 600 --schedule @every_second --attempts 2")]
    [Trait("Category", "All")]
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
    [Trait("Category", "All")]
    public async Task The_job_of_a_host_starts_no_run_for_one_lease()
    {
        TimeSpan lease = TimeSpan.FromSeconds(4);
        await using Leadership silent = await _orders.Election.CampaignAsync();
        await ResignAsync("orders");
        long resigned = TimeProvider.System.GetTimestamp();
        TaskCompletionSource<TimeSpan> ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseLocal(_orders.Folder["elections"]).Configure(options => options.LeaseDuration = lease))
            .AddJob<IServiceProvider>(
                "orders", "@every 1s", (_, _) => Task.FromResult(ran.TrySetResult(TimeProvider.System.GetElapsedTime(resigned))));
        using IHost host = builder.Build();

        await host.StartAsync();

        (await ran.Task.WaitAsync(Eventually.Deadline)).ShouldBeGreaterThan(lease);
        await host.StopAsync();
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_group_waits_for_a_deposed_leader()
    {
        await using Leadership silent = await _orders.Election.CampaignAsync();
        await ResignAsync("orders");

        await using ChildProcess member = _orders.Start("b", "--partitions 1 --settle-time 0", "echo beside former leader >&2");

        (await SaysAsync(member, "former leader")).ShouldContain(Waits);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_leader_waits_for_a_deposed_member()
    {
        await using Leadership claim = await ClaimAsync();
        await using ChildProcess member = _orders.Start("a", "--partitions 1 --settle-time 0", "echo runs; exec sleep 600");
        await member.Output.WaitForLinesAsync(1);
        member.Send(Signal.Stop);
        await claim.ResignAsync();
        await ResignAsync($"orders.seat-{(await _orders.Group.GetAsync()).Members[0].Seat}");

        await using ChildProcess leader = _orders.Start("b", "--lease 6", "echo beside former leader >&2");

        (await SaysAsync(leader, "former leader")).ShouldContain(Waits);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task The_claim_of_a_group_is_no_leader()
    {
        await using Leadership claim = await ClaimAsync();

        CommandOutput leader = await RunAsync("leader", "orders"), resign = await RunAsync("resign", "orders", "--force");

        (leader.ExitCode, resign.ExitCode).ShouldBe((6, 1));
        (await _orders.Election.GetLeaderAsync()).ShouldNotBeNull();
    }

    /// <summary>Holds the name as another member of the group would.</summary>
    private ValueTask<Leadership> ClaimAsync()
    {
        LeaderElectionOptions options = new() { CandidateId = "(group) other", LeaseDuration = TimeSpan.FromMinutes(2) };
        _claimant = LeaderElection.CreateLocal("orders", new LocalOptions { Directory = _orders.Folder["elections"] }, options);
        return _claimant.CampaignAsync();
    }

    private async Task ResignAsync(params string[] arguments) => (await RunAsync(["resign", .. arguments])).ShouldSucceed();

    private Task<CommandOutput> RunAsync(params string[] arguments) =>
        TenureCommand.RunAsync([.. arguments, "--directory", _orders.Folder["elections"]]);
}
