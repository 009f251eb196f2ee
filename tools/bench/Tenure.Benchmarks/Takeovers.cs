using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Tenure.Benchmarks;

/// <summary>
/// Measures the time from the end of the leading process until the waiting one reports that it leads. It compares a
/// worker with the library, `tenure run` with its command, and the service's own recipe, in turn, on one cluster and
/// with one lease. The recipes are `etcdctl lock`, and for ZooKeeper the election of Python's kazoo. Redis has none.
/// </summary>
internal static class Takeovers
{
    /// <summary>
    /// A new candidate has not renewed its lease yet, and does some things only once, in its first seconds. So it leads
    /// at least this long. After that, the process ends at a random point of a renewal interval.
    /// </summary>
    private static readonly TimeSpan MinBefore = TimeSpan.FromSeconds(4);

    private const string KazooElection = """
        import sys, time
        from kazoo.client import KazooClient
        client = KazooClient(hosts=sys.argv[1], timeout=float(sys.argv[2]))
        client.start()
        client.Election("/" + sys.argv[3]).run(lambda: (print("leads", flush=True), time.sleep(1000)))
        """;

    /// <param name="tenure">The native command, or its assembly.</param>
    /// <param name="endpoints">The client URLs of an etcd cluster or the addresses of ZooKeeper's servers, separated by
    /// commas; or a redis:// URL.</param>
    /// <param name="ttl">The lease, in seconds.</param>
    /// <param name="trials">The number of trials of each kind.</param>
    /// <param name="signal">KILL, or TERM for a regular end.</param>
    public static async Task<int> RunAsync(string tenure, string endpoints, int ttl, int trials, string signal)
    {
        List<double> library = [], ours = [], theirs = [];
        string self = typeof(Takeovers).Assembly.Location;
        (string program, string[] first) = tenure.EndsWith(".dll", StringComparison.Ordinal) ? ("dotnet", new[] { tenure }) : (tenure, []);
        for (int trial = 0; trial < trials; trial++)
        {
            string name = $"takeover-{Environment.ProcessId}-{trial}";
            library.Add(await MeasureAsync(signal, ttl, "dotnet", [self, "worker", name + "-library", endpoints, $"{ttl}"]));
            ours.Add(await MeasureAsync(signal, ttl, program, [
                .. first, "run", name, .. Place(endpoints), "--lease", $"{ttl}",
                "--", "sh", "-c", "echo leads; exec sleep 1000",
            ]));
            if (IsRedis(endpoints)) continue;
            theirs.Add(IsEtcd(endpoints)
                ? await MeasureAsync(signal, ttl, "etcdctl", ["--endpoints", endpoints, "lock", "--ttl", $"{ttl}", name + "-peer"])
                : await MeasureAsync(signal, ttl, "/usr/bin/python3", ["-c", KazooElection, endpoints, $"{ttl}", name + "-peer"]));
        }

        Console.WriteLine($"SIG{signal}, lease {ttl} s, {trials} trials, ms, min / median / max");
        Console.WriteLine($"library      {Summary(library)}");
        Console.WriteLine($"tenure run   {Summary(ours)}");
        if (theirs.Count > 0) Console.WriteLine($"own recipe   {Summary(theirs)}");
        return 0;
    }

    /// <summary>
    /// Runs one of the worker processes with the library. The worker prints a line when it leads, and resigns when it
    /// gets the signal to end.
    /// </summary>
    public static async Task<int> WorkAsync(string name, string endpoints, int ttl)
    {
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using PosixSignalRegistration registration = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            told.TrySetResult();
        });
        using LeaderElection election = Open(name, endpoints, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromSeconds(ttl) });
        await using Leadership leadership = await election.CampaignAsync();
        Console.WriteLine("leads");
        await told.Task;
        return 0;
    }

    private static LeaderElection Open(string name, string endpoints, LeaderElectionOptions options)
    {
        if (IsRedis(endpoints)) return RedisElection.Create(name, Redis(endpoints), options);
        if (!IsEtcd(endpoints)) return LeaderElection.CreateZooKeeper(name, new ZooKeeperOptions { ConnectString = endpoints }, options);
        EtcdOptions etcd = new() { AttemptTimeout = TimeSpan.FromMilliseconds(300) };
        foreach (string endpoint in endpoints.Split(',')) etcd.Endpoints.Add(endpoint);
        return LeaderElection.CreateEtcd(name, etcd, options);
    }

    /// <summary>Each trial has a new election, whose first leader need not wait.</summary>
    public static RedisElectionOptions Redis(string url) => new() { ConnectionString = url, WaitIfMissing = false };

    public static bool IsRedis(string endpoints) => endpoints.StartsWith("redis://", StringComparison.Ordinal);

    private static string[] Place(string endpoints) => IsRedis(endpoints)
        ? ["--connection", endpoints, "--wait-if-missing", "false"]
        : ["--backend", IsEtcd(endpoints) ? "etcd" : "zookeeper", "--endpoints", endpoints];

    private static bool IsEtcd(string endpoints) => endpoints.StartsWith("http", StringComparison.Ordinal);

    private static async Task<double> MeasureAsync(string signal, int ttl, string program, string[] arguments)
    {
        using Process leader = Start(program, arguments);
        await leader.StandardOutput.ReadLineAsync();
        using Process next = Start(program, arguments);
        await Task.Delay(MinBefore + (TimeSpan.FromSeconds(ttl) / 3 * Random.Shared.NextDouble()));

        using Process kill = Process.Start("kill", ["-" + signal, $"{leader.Id}"]);
        long ended = Stopwatch.GetTimestamp();
        string? line = await next.StandardOutput.ReadLineAsync();
        double took = Stopwatch.GetElapsedTime(ended).TotalMilliseconds;
        await kill.WaitForExitAsync();

        using Process end = Process.Start("kill", ["-TERM", $"{next.Id}"]);
        await next.WaitForExitAsync();
        return line is null ? throw new InvalidOperationException($"{program} ended without leading") : took;
    }

    private static Process Start(string program, string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["ETCDCTL_API"] = "3";
        Process process = Process.Start(start)!;
        process.BeginErrorReadLine();
        return process;
    }

    public static string Summary(List<double> times, string format = "0")
    {
        double[] sorted = [.. times.Order()];
        return string.Join(
            " / ",
            new[] { sorted[0], sorted[sorted.Length / 2], sorted[^1] }.Select(time => time.ToString(format, CultureInfo.InvariantCulture)));
    }
}
