using System.Globalization;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>
/// Within the backend's stated time after a failure, the former leader's locks are gone and its work runs again, never twice.
/// TENURE_DRILL_LEASE sets the lease in seconds, and TENURE_DRILL_ROWS is a regular expression for the rows' names.
/// </summary>
[Trait("Category", "Liveness")]
public sealed class ResumptionDrillTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(Environment.GetEnvironmentVariable("TENURE_DRILL_LEASE") is { } seconds
        ? int.Parse(seconds, CultureInfo.InvariantCulture)
        : TestRun.Choose(4, inLongRun: 10));

    private static readonly DrillRow[] Usual =
    [
        new(Failure.LostKeysInPause, Moment.FullSlots, Work.AtomicSet, Backend.Redis),
        new(Failure.Vanish, Moment.FullSlots, Work.Set, Backend.Postgres),
        new(Failure.Reset, Moment.Holding, Work.Set, Backend.MariaDb),
    ];

    private static readonly DrillRow[] Further =
    [
        new(Failure.LostKeys, Moment.FullSlots, Work.Set, Backend.Redis),
        new(Failure.LostKeys, Moment.Holding, Work.Steps, Backend.Redis),
        new(Failure.LostKeysInPause, Moment.Idle, Work.Leader, Backend.Redis),
        new(Failure.LagInStop, Moment.Idle, Work.PlainCampaign, Backend.Serve),
        new(Failure.Lag, Moment.Holding, Work.Set, Backend.Serve),
        new(Failure.Kill, Moment.Burst, Work.Set, Backend.Postgres),
        new(Failure.Pause, Moment.Holding, Work.Steps, Backend.Postgres),
        new(Failure.Pause, Moment.FullSlots, Work.AtomicSet, Backend.MariaDb),
        new(Failure.Vanish, Moment.Holding, Work.Group, Backend.Serve),
        new(Failure.Vanish, Moment.FullSlots, Work.Group, Backend.MariaDb),
        new(Failure.Reset, Moment.Holding, Work.Group, Backend.Postgres),
        new(Failure.ResetWithoutRetry, Moment.Holding, Work.Set, Backend.Postgres),
        new(Failure.LostResponses, Moment.Idle, Work.Leader, Backend.ZooKeeper),
        new(Failure.LostRequests, Moment.Idle, Work.Leader, Backend.Kubernetes),
        new(Failure.LostResponsesOfStandby, Moment.Idle, Work.Leader, Backend.Etcd),
        new(Failure.SlowResponses, Moment.Idle, Work.Leader, Backend.AzureBlobs),
        new(Failure.SlowResponsesInKill, Moment.Idle, Work.Leader, Backend.S3),
        new(Failure.ServerKill, Moment.Idle, Work.Leader, Backend.Consul),
        new(Failure.ServerPause, Moment.Idle, Work.Leader, Backend.Etcd),
        .. DrillRow.All.Where(row => row.Failure == Failure.Sick),
    ];

    [SkippableFact]
    public Task Work_resumes_within_a_lease_and_five_seconds() => RunAsync(Usual);

    [SkippableFact]
    [Trait("Category", "All")]
    public Task Work_resumes_after_each_failure_at_each_moment_of_each_kind_on_each_backend()
    {
        DrillRow[] rows = [.. Usual, .. Further];
        rows.Except(DrillRow.All).ShouldBeEmpty();
        Values(DrillRow.All).Except(Values(rows)).ShouldBeEmpty();
        return RunAsync(Further);

        static IEnumerable<Enum> Values(IEnumerable<DrillRow> rows) =>
            rows.SelectMany(row => (Enum[])[row.Failure, row.Moment, row.Work, row.Backend]);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task Work_resumes_in_every_row() => RunAsync(DrillRow.All);

    /// <summary>Whether, in the last minute, threads have waited for a core twice as long as they have run.</summary>
    private static bool IsOverloaded() =>
        double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture) > 3 * Environment.ProcessorCount;

    private async Task RunAsync(IEnumerable<DrillRow> table)
    {
        string pattern = Environment.GetEnvironmentVariable("TENURE_DRILL_ROWS") ?? "";
        DrillRow[] rows = [.. table.Where(row => Regex.IsMatch(row.ToString(), pattern))];
        Skip.If(rows.Length == 0, $"No row matches {pattern}.");

        await using DrillServers servers = new();
        Result[] results = new Result[rows.Length];
        ParallelOptions mostlyWaiting = new() { MaxDegreeOfParallelism = 6 };
        await Parallel.ForAsync(
            0, rows.Length, mostlyWaiting, async (index, _) => results[index] = await RunAsync(rows[index], $"row{index}", servers));
        for (int index = 0; index < rows.Length; index++)
        {
            if (results[index].LackedCpu) results[index] = await RunAsync(rows[index], $"again{index}", servers);
        }

        output.WriteLine($"The worst of {rows.Length} rows: {results.MaxBy(result => result.Time)!.Line}");
        string[] errors = [.. results.Select(result => result.Error).OfType<string>()];
        Assert.True(errors.Length == 0, $"{errors.Length} of {rows.Length} rows have failed.\n\n{string.Join("\n\n", errors.Take(5))}");
    }

    private async Task<Result> RunAsync(DrillRow row, string name, DrillServers servers)
    {
        await using Drill drill = new(row, name, Lease, servers);
        string? error = null;
        bool lackedCpu = false;
        try
        {
            await drill.RunAsync();
        }
        catch (Exception exception) when (exception is not SkipException)
        {
            error = $"{row}: {exception.Message}\n{drill.Logs}";
            lackedCpu = exception is TimeoutException && IsOverloaded();
        }

        string verdict = error is null ? "" : lackedCpu ? "  FAILED on an overloaded machine" : "  FAILED";
        string line = $"{row,-52} {drill.Time,8:0.0} s of {drill.Bound} s{verdict}";
        output.WriteLine($"{line}\n{error}".TrimEnd());
        return new Result(drill.Time, line, error, lackedCpu);
    }

    /// <param name="Time">As in <see cref="Drill.Time"/>.</param>
    /// <param name="Line">Its line of the printed table.</param>
    /// <param name="Error">Null if the row has passed.</param>
    /// <param name="LackedCpu">Whether it was only late, on an overloaded machine. Such a row is repeated once, alone.</param>
    private sealed record Result(double Time, string Line, string? Error, bool LackedCpu);
}
