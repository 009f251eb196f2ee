using System.Globalization;
using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary>The command changes its user, and <c>tenure run</c> lacks the capability to signal it.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class UnstoppableCommandTests : IAsyncLifetime
{
    private const string AsOtherUser = "setpriv --reuid 61002 sh -c 'echo $$; exec sleep 600 >&- 2>&-'";

    private readonly GroupProcesses _orders = new();
    private ChildProcess? _run;
    private int? _command;

    public Task InitializeAsync() => Task.CompletedTask;

    /// <summary>The command goes first, because its guard keeps the output open until then.</summary>
    public async Task DisposeAsync()
    {
        if (_command is { } command) Signals.Send(command, Signal.Kill);
        if (_run is not null) await _run.DisposeAsync();
        _orders.Dispose();
    }

    [SkippableTheory]
    [InlineData(4)]
    [InlineData(1, "--schedule", "@every 1s")]
    [InlineData(1, "--partitions", "1")]
    public async Task A_command_that_outlives_its_leadership_is_named_and_the_candidate_exits(int exitCode, params string[] options)
    {
        ChildProcess run = await StartAsync($"{AsOtherUser}; true", options);
        string election = (await _orders.Group.GetAsync()).Members is [var member] ? $"orders.seat-{member.Seat}" : "orders";

        await TenureCommand.RunAsync("resign", election, "--directory", _orders.Folder["elections"]);

        (await run.WaitForExitAsync()).ShouldBe(exitCode, run.Errors.ToString());
        run.Errors.ToString().ShouldContain($"cannot stop process {_command} of the command");
    }

    [SkippableFact]
    public async Task A_stop_that_does_not_reach_the_command_is_reported_and_keeps_the_lease()
    {
        ChildProcess run = await StartAsync($"exec {AsOtherUser}", []);

        run.Send(Signal.Terminate);

        await SaysAsync(run, $"cannot stop process {_command} of the command");
        (await _orders.Election.GetLeaderAsync()).ShouldNotBeNull();
    }

    private async Task<ChildProcess> StartAsync(string script, string[] options)
    {
        Skip.IfNot(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "Only root can change its user.");
        ChildProcess run = _run = ChildProcess.Start(
            "setpriv",
            [
                "--bounding-set", "-kill", "--inh-caps", "-kill", TenureCommand.Program, TenureCommand.File,
                "run", "orders", "--directory", _orders.Folder["elections"], "--lease", "120", .. options, "--", "sh", "-c", script,
            ]);
        _command = int.Parse((await run.Output.WaitForLinesAsync(1))[0], CultureInfo.InvariantCulture);
        return run;
    }
}
