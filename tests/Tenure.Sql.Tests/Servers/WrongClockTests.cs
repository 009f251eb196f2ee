using System.Globalization;
using Tenure.Records;

namespace Tenure.Sql.Tests;

/// <summary>Real processes whose wall clock is wrong.</summary>
public sealed class WrongClockTests(PostgresDatabase postgres, MariaDatabase maria)
    : IClassFixture<PostgresDatabase>, IClassFixture<MariaDatabase>
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly string _name = $"shop{Guid.NewGuid():n}";
    private readonly long _began = DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    [SkippableFact]
    public Task A_clock_that_is_ahead_starts_no_tick_until_it_is_corrected() => ShouldWaitAsync(maria, Year, ClockReplica.Mode.Usual);

    [SkippableFact]
    [Trait("Category", "All")]
    public Task The_fence_finds_a_clock_that_is_behind_and_no_old_tick_is_owed_afterwards() =>
        ShouldWaitAsync(postgres, -Year, ClockReplica.Mode.OnlyFenceHasClock);

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(365)]
    [InlineData(-365)]
    public async Task A_leader_whose_clock_jumps_leaves_its_jobs_to_a_sound_replica(int days)
    {
        using ProcessClock clock = new(TimeSpan.Zero), right = new(TimeSpan.Zero);
        await using ChildProcess first = await StartAsync(postgres, clock);
        await RunsJobsAsync(first);

        clock.Set(TimeSpan.FromDays(days));
        await ReportsAsync(first, "reports clock_wrong:");
        await using (ChildProcess second = await StartAsync(postgres, right)) await RunsJobsAsync(second);
        clock.Set(TimeSpan.Zero);

        await RunsJobsAsync(first);
        ShouldHaveOnlyPresentTicks(first);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_small_difference_is_only_a_warning()
    {
        using ProcessClock clock = new(TimeSpan.FromSeconds(90));
        await using ChildProcess replica = await StartAsync(postgres, clock);

        await ReportsAsync(replica, "reports clock_skew:");
        await RunsJobsAsync(replica);

        (await SendAsync(replica, "health")).ShouldBe("health: Healthy");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task The_option_turns_the_check_off()
    {
        using ProcessClock clock = new(Year);
        await using ChildProcess replica = await StartAsync(postgres, clock, ClockReplica.Mode.Unchecked);

        await RunsJobsAsync(replica);

        replica.Output.ToString().ShouldNotContain("clock_");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task The_commands_refuse_a_wrong_clock_unless_they_have_the_flag()
    {
        using ProcessClock clock = new(Year);
        string[] job = [_name, "--backend", "postgres", "--connection", await postgres.ConnectionStringAsync()];
        string[] run = ["run", .. job, "--schedule", "@every 1s", "--", "echo", "ran"];
        await using ChildProcess wrong = ChildProcess.Start(TenureCommand.Program, [TenureCommand.File, .. run], clock.Variables);
        await wrong.Errors.WaitForAsync(line => line.Contains("clock_wrong"), "the report");
        await using ChildProcess sound = TenureCommand.Start(run);
        await sound.Output.WaitForLinesAsync(1);

        CommandOutput refused = await ScheduleAsync("--pause");

        refused.ThrowIfTimedOut();
        refused.ExitCode.ShouldBe(2, refused.ErrorText);
        refused.ErrorLines.ShouldHaveSingleItem().ShouldContain("--no-clock-check");
        (await ScheduleAsync()).Text.ShouldNotContain("paused");
        (await ScheduleAsync("--pause", "--no-clock-check")).ShouldSucceed();
        wrong.Output.Lines.ShouldBeEmpty();

        Task<CommandOutput> ScheduleAsync(params string[] flags) =>
            Command.RunAsync(TenureCommand.Program, [TenureCommand.File, "schedule", .. job, .. flags], environment: clock.Variables);
    }

    private static long NumberIn(string line) => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture);

    private static IEnumerable<long> TicksOf(ChildProcess replica) =>
        replica.Output.Lines.Where(line => line.StartsWith("tick ", StringComparison.Ordinal)).Select(NumberIn);

    private static Task<string> PrintsAsync(ChildProcess replica, string start) =>
        replica.Output.WaitForAsync(line => line.StartsWith(start, StringComparison.Ordinal), start);

    private static async Task<string> SendAsync(ChildProcess replica, string command)
    {
        await replica.WriteLineAsync(command);
        return await PrintsAsync(replica, command);
    }

    private static Task<string> ReportsAsync(ChildProcess replica, string text) =>
        replica.Output.WaitForAsync(line => line.Contains("-set'") && line.Contains(text), text);

    private async Task ShouldWaitAsync(Database database, TimeSpan error, ClockReplica.Mode mode)
    {
        using ProcessClock clock = new(error);
        await using ChildProcess replica = await StartAsync(database, clock, mode);

        await ReportsAsync(replica, "reports clock_wrong:");
        (await SendAsync(replica, "health")).ShouldBe("health: Degraded");
        (await SendAsync(replica, "pause")).ShouldMatch(@"clock \(20.*Z\) is 365 days .* \(20.*Z\).*CheckClock");
        NumberIn(await PrintsAsync(replica, "leader ")).ShouldBeLessThan((long)(TokenHistory.NumberOfDate(TimeProvider.System) * 1.001));
        NumberIn(await PrintsAsync(replica, "owner ")).ShouldBeLessThan(DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
        TicksOf(replica).ShouldBeEmpty();

        clock.Set(TimeSpan.Zero);

        await ReportsAsync(replica, "no longer reports clock_wrong");
        await RunsJobsAsync(replica);
        ShouldHaveOnlyPresentTicks(replica);
        string wrongDay = $"{DateTimeOffset.UtcNow + error:yyyy-MM-dd}T";
        replica.Output.Lines.Where(line => line.Contains(wrongDay)).ShouldAllBe(line => line.Contains("this machine's clock"));
    }

    private void ShouldHaveOnlyPresentTicks(ChildProcess replica) =>
        TicksOf(replica).ShouldAllBe(tick => tick >= _began && tick <= DateTimeOffset.UtcNow.ToUnixTimeSeconds());

    private async Task RunsJobsAsync(ChildProcess replica)
    {
        HashSet<string> before = [.. replica.Output.Lines];
        string tick = $"tick {_name}-member";
        await replica.Output.WaitForAsync(line => line.StartsWith(tick, StringComparison.Ordinal) && !before.Contains(line), tick);
    }

    private async Task<ChildProcess> StartAsync(Database database, ProcessClock clock, ClockReplica.Mode mode = ClockReplica.Mode.Usual)
    {
        string[] arguments = [ClockReplica.Verb, $"{database.Dialect}", await database.ConnectionStringAsync(), _name, $"{mode}"];
        return ChildProcess.Start("dotnet", [typeof(ClockReplica).Assembly.Location, .. arguments], clock.Variables);
    }
}
