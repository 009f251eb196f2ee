using System.Globalization;

namespace Tenure.Testing;

/// <summary>
/// The tests of <see cref="RunSuite"/> with the previous release in the usual run too. During a rolling upgrade or a
/// rollback, candidates of both versions take part in one election.
/// </summary>
public abstract class MixedVersionSuite : RunSuite
{
    private const int LeaseSeconds = 6;

    /// <summary>
    /// Appends its token to a file ten times a second. It continues for a second after SIGTERM, so a successor that
    /// does not wait for the release shows in the file.
    /// </summary>
    private const string Work = """
        trap 'left=10' TERM
        left=-1
        echo $TENURE_TOKEN >> "$0"
        echo $TENURE_TOKEN
        while [ $left != 0 ]; do sleep 0.1; echo $TENURE_TOKEN >> "$0"; left=$((left - 1)); done
        """;

    [SkippableFact]
    public async Task Candidates_of_this_and_the_previous_release_never_lead_together()
    {
        string previous = Released.Previous.Command, current = TenureCommand.File;
        string[] place = await PlaceAsync();

        await HandOverAsync(place, current, previous);
        // This order starts the previous release twice, and that is not native code.
        if (TestRun.IsLong) await HandOverAsync(place, previous, current);
    }

    /// <summary>One version resigns in favor of the other, which is then killed and followed by the first.</summary>
    private async Task HandOverAsync(string[] place, string one, string other)
    {
        using TempFolder folder = new();
        string election = $"mixed-{Guid.NewGuid():N}";
        await using ChildProcess first = Run(one, "first", machine: "a");
        long firstToken = await TokenAsync(first);
        await using ChildProcess second = Run(other, "second", machine: "b");
        await WaitsForAsync(second, "first", firstToken);

        first.Send(Signal.Terminate);
        long secondToken = await TokenAsync(second);
        await first.WaitForExitAsync();
        await using ChildProcess third = Run(one, "third", machine: NeedsMachineLock ? "b" : "c");
        await WaitsForAsync(third, "second", secondToken);
        second.Send(Signal.Kill);
        long thirdToken = await TokenAsync(third);
        third.Send(Signal.Terminate);
        await third.WaitForExitAsync();

        string[] lines = await File.ReadAllLinesAsync(folder["writes"]);
        long[] writes = [.. lines.Select(line => long.Parse(line, CultureInfo.InvariantCulture))];
        writes.ShouldBeInOrder(SortDirection.Ascending, "a former leader wrote after its successor");
        writes.Distinct().ShouldBe([firstToken, secondToken, thirdToken]);

        int CountWrites() => File.ReadAllLines(folder["writes"]).Length;

        // Commands on one machine also exclude each other with a lock file, which would hide two leaders.
        ChildProcess Run(string command, string candidate, string machine) => ChildProcess.Start(
            TenureCommand.ProgramOf(command),
            [
                command, "run", election, .. place, "--candidate", candidate, "--lease", $"{LeaseSeconds}",
                "--", "sh", "-c", Work, folder["writes"],
            ],
            new Dictionary<string, string> { ["XDG_STATE_HOME"] = folder[machine] });

        async Task WaitsForAsync(ChildProcess standby, string leader, long token)
        {
            await standby.Errors.WaitForAsync(
                line => line.EndsWith($"'{leader}' leads '{election}' with token {token}", StringComparison.Ordinal),
                $"the standby names '{leader}' and its token");

            // The standby must recognize the other version's renewals, which shows only after a whole lease.
            int afterLease = CountWrites() + ((LeaseSeconds + 1) * 10);
            await Eventually.IsTrueAsync("the leader works for more than a lease", () => CountWrites() >= afterLease);
            standby.Output.Lines.ShouldBeEmpty("the standby ran its command while the leader renewed");
        }
    }
}
