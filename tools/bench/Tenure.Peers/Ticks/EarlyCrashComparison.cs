using System.Diagnostics;

namespace Tenure.Peers.Ticks;

/// <summary>Measures how soon a tick is repeated after a crash in its first line. Each trial has a new job and new replicas.</summary>
internal static class EarlyCrashComparison
{
    private const int Replicas = 3;

    /// <summary>The replicas start in this time.</summary>
    private static readonly TimeSpan UntilTick = TimeSpan.FromSeconds(9);

    private static readonly TimeSpan TrialTimeout = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(Servers servers, int trials, CancellationToken cancellationToken)
    {
        string postgres = await servers.StartPostgresAsync(cancellationToken);
        List<double> times = [];
        for (int trial = 0; trial < trials; trial++) times.Add(await MeasureAsync(postgres, cancellationToken));
        Console.WriteLine(
            $"Seconds from SIGKILL in a tick's first line until its next attempt, in {trials} trials: "
            + Markdown.MinMedianMax(times, "0.00"));
    }

    private static async Task<double> MeasureAsync(string postgres, CancellationToken cancellationToken)
    {
        string cron = $"{(DateTimeOffset.UtcNow + UntilTick).Second} * * * * *";
        string[] arguments = [typeof(CrashingReplica).Assembly.Location, "crashing", $"{Guid.NewGuid():N}", cron, postgres];
        Process[] replicas = [.. Enumerable.Range(0, Replicas).Select(_ => Processes.Start("dotnet", arguments))];
        try
        {
            long[] starts = await Task.WhenEach(replicas.Select(replica => replica.StandardOutput.ReadLineAsync()))
                .Take(2)
                .Select(line => long.Parse(line.Result ?? throw new InvalidOperationException("A replica has exited without a tick.")))
                .ToArrayAsync(cancellationToken).AsTask().WaitAsync(TrialTimeout, cancellationToken);
            return Stopwatch.GetElapsedTime(starts.Min(), starts.Max()).TotalSeconds;
        }
        finally
        {
            foreach (Process replica in replicas)
            {
                replica.Kill();
                replica.Dispose();
            }
        }
    }
}
