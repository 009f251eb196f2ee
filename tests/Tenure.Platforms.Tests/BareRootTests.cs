using System.Text.RegularExpressions;

namespace Tenure.Platforms.Tests;

/// <summary>Each test has a new root, because following advice changes it.</summary>
public sealed class BareRootTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private readonly BareRoot _root = new();

    [SkippableFact]
    public async Task A_standby_takes_over_from_a_killed_leader() =>
        await Scenarios.TakeOverAsync(await postgres.Server, _root, _root, zone: "UTC");

    [SkippableFact]
    public Task The_server_keeps_a_key_through_a_crash() => Scenarios.ServeAsync(_root);

    [SkippableFact]
    public async Task Run_names_the_variable_that_replaces_a_home_and_works_with_it()
    {
        string[] run = Scenarios.RunArguments(_root, "--backend", "postgres", "--connection", (await postgres.Server).ConnectionString);

        CommandOutput refusal = await _root.RunAsync(Machine.Tenure, run);
        CommandOutput followed = await _root.RunAsync(Machine.Tenure, run, "XDG_STATE_HOME=/data");

        refusal.ErrorLines.ShouldHaveSingleItem().ShouldContain("XDG_STATE_HOME");
        refusal.ExitCode.ShouldBe(2);
        followed.ShouldSucceed();
        followed.Text.ShouldMatch("^token [1-9][0-9]*$");
    }

    [SkippableFact]
    public async Task A_zone_without_tzdata_is_refused_with_advice_that_makes_the_job_run()
    {
        string[] run = Scenarios.RunArguments(
            _root, "--backend", "local", "--schedule", Scenarios.EachSecondOfThisHour(Scenarios.Berlin), "--time-zone", Scenarios.Berlin);
        CommandOutput refusal = await _root.RunAsync(Machine.Tenure, run, "XDG_STATE_HOME=/data");
        refusal.ExitCode.ShouldBe(2);
        Match advice = Regex.Match(
            refusal.ErrorLines.ShouldHaveSingleItem(), "'Europe/Berlin' .*; install tzdata, or copy its folder zoneinfo to ([^,]+),");
        advice.Success.ShouldBeTrue(refusal.ErrorText);

        _root.Copy($"/usr/share/zoneinfo/{Scenarios.Berlin}", $"{advice.Groups[1].Value}/{Scenarios.Berlin}");

        await using ChildProcess job = await _root.StartAsync(Machine.Tenure, run, "XDG_STATE_HOME=/data");
        await job.ReadAsync("token ");
        await Scenarios.StopAsync(_root, job, exitCode: 143);
    }

    public Task InitializeAsync() => _root.InitializeAsync();

    public Task DisposeAsync() => _root.DisposeAsync();
}
