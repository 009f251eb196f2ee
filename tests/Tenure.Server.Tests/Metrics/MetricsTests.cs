using System.Text.RegularExpressions;
using Tenure.Server.Tests.Services;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Metrics;

/// <summary>The metrics in Prometheus' format. Whether etcd has the same names is asked in Tenure.EndToEnd.Tests.</summary>
public sealed partial class MetricsTests : ServiceTest
{
    private readonly HttpClient _http = new();

    [Fact]
    public async Task Every_line_is_a_comment_or_a_sample_of_the_metric_that_the_comment_announced()
    {
        await PutAsync("a", "1");

        string metric = "";
        HashSet<string> seen = [];
        foreach (string line in (await ScrapeAsync()).TrimEnd('\n').Split('\n'))
        {
            if (line.StartsWith("# TYPE ", StringComparison.Ordinal)) seen.Add(metric = line.Split(' ')[2]).ShouldBeTrue(line);
            if (line.StartsWith('#')) continue;
            Sample().IsMatch(line).ShouldBeTrue(line);
            line.ShouldStartWith(metric);
        }

        seen.Count.ShouldBeGreaterThan(30);
    }

    [Fact]
    public async Task Calls_are_counted_by_method_and_result()
    {
        await PutAsync("a", "1");
        (await StatusOfAsync(EtcdMethods.Put, new PutRequest())).Code.ShouldBe(GrpcStatusCode.InvalidArgument);

        string text = await ScrapeAsync();

        const string Labels = "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"";
        text.ShouldContain($"\ngrpc_server_started_total{{{Labels}}} 2\n");
        text.ShouldContain($"\ngrpc_server_handled_total{{grpc_code=\"OK\",{Labels}}} 1\n");
        text.ShouldContain($"\ngrpc_server_handled_total{{grpc_code=\"InvalidArgument\",{Labels}}} 1\n");
        text.ShouldContain($"\ngrpc_server_handling_seconds_count{{{Labels}}} 2\n");
    }

    [Fact]
    public async Task A_deleted_key_no_longer_counts()
    {
        await PutAsync("a", "1");
        await PutAsync("b", "1");
        (await ScrapeAsync()).ShouldContain("\netcd_debugging_mvcc_keys_total 2\n");

        await DeleteAsync("a");

        (await ScrapeAsync()).ShouldContain("\netcd_debugging_mvcc_keys_total 1\n");
    }

    private Task<string> ScrapeAsync() => _http.GetStringAsync(new Uri(Server.Url, "/metrics"));

    [GeneratedRegex("""^[a-z_:][a-z0-9_:]*(\{[A-Za-z_]+="[^"\\]*"(,[A-Za-z_]+="[^"\\]*")*\})? [-+0-9.eEIinf]+$""")]
    private static partial Regex Sample();
}
