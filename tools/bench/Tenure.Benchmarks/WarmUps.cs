using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Benchmarks;

/// <summary>
/// Measures the first takeover of two new processes after a resignation, with and without a warm-up, in turns. The CPU
/// time of both processes is the main figure, because other load on the machine changes it far less than the latency.
/// </summary>
internal static class WarmUps
{
    /// <summary>The warm-up begins after a second. After this time, an idle process has finished it.</summary>
    private static readonly TimeSpan MinStartup = TimeSpan.FromSeconds(5);

    /// <param name="backend">local, embedded, etcd, zookeeper or postgres.</param>
    /// <param name="address">The endpoint or connection string; for local and embedded, a directory.</param>
    /// <param name="trials">The number of trials of each kind.</param>
    public static async Task<int> RunAsync(string backend, string address, int trials)
    {
        // For a backend without a warm-up of its own, this shows what a takeover in memory would gain.
        string[] modes = ["off", backend == "postgres" ? "in-memory" : "on"];
        List<(string Mode, Trial Trial)> results = [];
        for (int trial = 0; trial < trials; trial++)
        {
            foreach (string mode in modes) results.Add((mode, await MeasureAsync(backend, address, mode)));
        }

        Console.WriteLine($"{backend}, {trials} trials, ms, min / median / max");
        foreach (IGrouping<string, Trial> mode in results.GroupBy(each => each.Mode, each => each.Trial))
        {
            Console.WriteLine($"warm-up {mode.Key}");
            Console.WriteLine($"  takeover CPU      {Takeovers.Summary([.. mode.Select(each => each.Cpu)])}");
            Console.WriteLine($"  takeover latency  {Takeovers.Summary([.. mode.Select(each => each.Latency)])}");
            Console.WriteLine($"  startup CPU       {Takeovers.Summary([.. mode.Select(each => each.StartupCpu)])}");
        }

        return 0;
    }

    /// <summary>
    /// Runs one candidate. It prints its role when it is idle. After a line of input the leader resigns, and both print
    /// when the takeover began or ended for them, and the CPU time that it took.
    /// </summary>
    public static async Task<int> WorkAsync(
        string backend, string address, string mode, string name, string ports, string id)
    {
        LeaderElectionOptions options = new() { CandidateId = id, WarmUp = mode == "on" };
        using LeaderElection election = Open(backend, address, name, ports, options);
        Task<Leadership> campaign = election.CampaignAsync().AsTask();
        if (mode == "in-memory") await TakeOverInMemoryAsync();
        await WaitUntilIdleAsync();

        bool leads = campaign.IsCompleted;
        Report(leads ? 1 : 0, CpuTime());
        Console.ReadLine();
        double before = CpuTime();
        long timestamp = Stopwatch.GetTimestamp();
        if (!leads) Report(0, 0);
        Leadership leadership = campaign.GetAwaiter().GetResult();
        if (leads) leadership.ResignAsync().GetAwaiter().GetResult();
        else timestamp = Stopwatch.GetTimestamp();
        Report(timestamp, CpuTime() - before);
        Console.ReadLine();
        return 0;
    }

    private static async Task<Trial> MeasureAsync(string backend, string address, string mode)
    {
        string[] arguments = [backend, address, mode, $"warm-up-{Guid.NewGuid():N}", FreePorts()];
        using Process first = Start([.. arguments, "0"]), second = Start([.. arguments, "1"]);
        try
        {
            (long firstLeads, double firstCpu) = await ReadAsync(first);
            (long secondLeads, double secondCpu) = await ReadAsync(second);
            if (firstLeads == secondLeads) throw new InvalidOperationException("There is not exactly one leader.");
            (Process leader, Process next) = firstLeads == 1 ? (first, second) : (second, first);

            await next.StandardInput.WriteLineAsync();
            await ReadAsync(next);
            await leader.StandardInput.WriteLineAsync();
            (long resigned, double leaderCpu) = await ReadAsync(leader);
            (long elected, double nextCpu) = await ReadAsync(next);
            double latency = Stopwatch.GetElapsedTime(resigned, elected).TotalMilliseconds;
            return new Trial(leaderCpu + nextCpu, latency, (firstCpu + secondCpu) / 2);
        }
        finally
        {
            first.Kill();
            second.Kill();
        }
    }

    private static LeaderElection Open(
        string backend, string address, string name, string ports, LeaderElectionOptions options)
    {
        return backend switch
        {
            "local" => LeaderElection.CreateLocal(name, new LocalOptions { Directory = address }, options),
            "embedded" => EmbeddedElection.Create(name, Node(), options),
            "etcd" => LeaderElection.CreateEtcd(name, new EtcdOptions { Endpoints = { address } }, options),
            "zookeeper" => LeaderElection.CreateZooKeeper(name, new() { ConnectString = address }, options),
            "postgres" => PostgresElection.Create(name, new PostgresOptions { ConnectionString = address }, options),
            _ => throw new ArgumentException($"'{backend}' is not a backend.", nameof(backend)),
        };

        EmbeddedOptions Node()
        {
            string id = options.CandidateId;
            EmbeddedOptions node = new() { Name = id, DataDirectory = Path.Combine(address, name, id) };
            node.ElectionTimeout = TimeSpan.FromSeconds(2); // A busy machine must not cause an election.
            foreach ((int index, string port) in ports.Split(',').Index()) node.Peers[$"{index}"] = $"127.0.0.1:{port}";
            return node;
        }
    }

    private static async Task TakeOverInMemoryAsync()
    {
        InMemoryElections elections = new();
        using LeaderElection first = Candidate("first"), second = Candidate("second");
        await using Leadership leadership = await first.CampaignAsync();
        Task<Leadership> next = second.CampaignAsync().AsTask();
        await Task.Delay(TimeSpan.FromSeconds(0.5));
        await leadership.ResignAsync();
        await (await next).DisposeAsync();

        LeaderElection Candidate(string id) =>
            LeaderElection.CreateInMemory("warm-up", elections, new() { CandidateId = id });
    }

    /// <summary>Returns after a second in which this process used less than 3 % of a core.</summary>
    private static async Task WaitUntilIdleAsync()
    {
        await Task.Delay(MinStartup);
        for (double before = 0; CpuTime() - before > 60; await Task.Delay(TimeSpan.FromSeconds(1))) before = CpuTime();
    }

    private static double CpuTime() => Environment.CpuUsage.TotalTime.TotalMilliseconds;

    private static void Report(long value, double cpu) =>
        Console.WriteLine(FormattableString.Invariant($"{value} {cpu}"));

    private static async Task<(long Value, double Cpu)> ReadAsync(Process worker) =>
        (await worker.StandardOutput.ReadLineAsync())?.Split(' ') is [var value, var cpu]
            ? (long.Parse(value, CultureInfo.InvariantCulture), double.Parse(cpu, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException("A candidate exited early.");

    private static Process Start(string[] arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [typeof(WarmUps).Assembly.Location, "warm-up-worker", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    private static string FreePorts()
    {
        using TcpListener first = new(IPAddress.Loopback, port: 0), second = new(IPAddress.Loopback, port: 0);
        first.Start();
        second.Start();
        return $"{((IPEndPoint)first.LocalEndpoint).Port},{((IPEndPoint)second.LocalEndpoint).Port}";
    }

    private sealed record Trial(double Cpu, double Latency, double StartupCpu);
}
