using System.Diagnostics;

namespace Tenure.Benchmarks;

/// <summary>
/// Measures the time from a leader's resignation to the next leadership, between two candidates that have connections
/// of their own and have both led before.
/// </summary>
internal static class Handovers
{
    public static async Task<int> RunAsync(string endpoints, int trials)
    {
        EtcdOptions etcd = new();
        foreach (string endpoint in endpoints.Split(',')) etcd.Endpoints.Add(endpoint);
        string name = $"handover-{Environment.ProcessId}";
        using LeaderElection a = Open(), b = Open();
        List<double> times = [];
        Leadership leadership = await a.CampaignAsync();
        for (int trial = 0; trial < trials; trial++)
        {
            Task<Leadership> next = (trial % 2 == 0 ? b : a).CampaignAsync().AsTask();
            await Task.Delay(200); // By then the other candidate waits. If it did not, only the measured time would show it.
            long began = Stopwatch.GetTimestamp();
            Task resigned = leadership.ResignAsync();
            leadership = await next;
            times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            await resigned;
        }

        await leadership.ResignAsync();
        Console.WriteLine($"the first {times[0]:0.0} ms; of all {trials}, ms, min / median / max: {Takeovers.Summary(times, "0.0")}");
        return 0;

        LeaderElection Open() => Takeovers.IsRedis(endpoints)
            ? RedisElection.Create(name, Takeovers.Redis(endpoints))
            : LeaderElection.CreateEtcd(name, etcd);
    }
}
