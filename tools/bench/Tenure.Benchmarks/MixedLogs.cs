using System.Globalization;

namespace Tenure.Benchmarks;

/// <summary>
/// Writes the logs of a busy day: of etcd, an API server, an application and a web server, with an election now and
/// then. They show how fast <c>tenure explain</c> reads.
/// </summary>
internal static class MixedLogs
{
    private const int LinesBetweenElections = 20_000;

    private static readonly Dictionary<string, Func<DateTime, int, string>> Kinds = new()
    {
        ["etcd"] = (time, i) => $$"""
            {"level":"warn","ts":"{{time:yyyy-MM-ddTHH:mm:ss.ffffffZ}}","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"{{100 + (i % 400)}}.{{i % 999}}ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods/default/web-{{i % 9999}}\" ","response":"range_response_count:1 size:{{i % 9000}}"}
            """,
        ["kube-apiserver"] = (time, i) =>
            $"I{time:MMdd HH:mm:ss.ffffff}       1 httplog.go:132] \"HTTP\" verb=\"GET\" "
            + $"URI=\"/api/v1/namespaces/default/pods?limit={i % 500}\" latency=\"{i % 30}.{i % 9999}ms\" "
            + $"userAgent=\"kubelet/v1.34.3\" srcIP=\"10.0.0.{i % 250}:4711\" resp=200",
        ["shop"] = (time, i) =>
            $"{time:yyyy-MM-dd HH:mm:ss,fff} INFO  [http-nio-8080-exec-{i % 20}] c.a.shop.OrderController - order {i} "
            + $"from customer {i * 7919 % 99999} handled in {i % 300} ms, status 200",
        ["nginx"] = (time, i) =>
            $"10.1.{i % 250}.{i * 31 % 250} - - [{time:dd/MMM/yyyy:HH:mm:ss} +0000] \"GET /api/items/{i}?page={i % 7} "
            + $"HTTP/1.1\" 200 {i * 7919 % 99999} \"-\" \"Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101\"",
    };

    public static int Write(string folder, int megabytes)
    {
        Directory.CreateDirectory(folder);
        foreach ((string name, Func<DateTime, int, string> line) in Kinds)
            Write(Path.Combine(folder, $"{name}.log"), line, megabytes * 1_000_000L / Kinds.Count);
        return 0;
    }

    private static void Write(string path, Func<DateTime, int, string> line, long bytes)
    {
        using StreamWriter log = new(path);
        DateTime time = new(2026, 12, 1, 0, 0, 0, DateTimeKind.Utc);
        for (int i = 1; log.BaseStream.Position < bytes; i++)
        {
            time = time.AddMilliseconds(i % 5);
            log.WriteLine(line(time, i));
            if (i % LinesBetweenElections != 0) continue;
            int election = i / LinesBetweenElections;
            log.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{time:yyyy-MM-dd HH:mm:ss.fff} worker-{election % 3} acquired the lock, token={election}"));
        }
    }
}
