using System.Net.Http.Headers;
using System.Text.Json.Nodes;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>What clients that speak no gRPC ask of etcd on the same port.</summary>
[Trait("Category", "All")]
public sealed class HttpTests
{
    private static readonly string[] OfTheServerAlone = ["cluster_id", "member_id", "raft_term"];

    [SkippableFact]
    public async Task Calls_in_json_get_the_same_responses()
    {
        await using ServerPair servers = await ServerPair.StartAsync();
        foreach ((string path, string body) in Calls())
        {
            await servers.CompareAsync($"{path} {body}", async member =>
            {
                using HttpClient http = new();
                using StringContent content = new(body, new MediaTypeHeaderValue("application/x-www-form-urlencoded"));
                using HttpResponseMessage answer = await http.PostAsync(member.ClientUrl + path, content);
                return $"{(int)answer.StatusCode} {Normalized(await answer.Content.ReadAsStringAsync())}";
            });
        }
    }

    [SkippableFact]
    public async Task A_watch_in_json_is_a_line_for_each_response()
    {
        await using ServerPair servers = await ServerPair.StartAsync();
        await servers.CompareAsync("a watch in JSON", async member =>
        {
            using HttpClient http = new();
            using HttpRequestMessage watch = new(HttpMethod.Post, $"{member.ClientUrl}/v3/watch")
            {
                Content = new StringContent("""{"create_request":{"key":"Zm9v","start_revision":"1"}}"""),
            };
            using HttpResponseMessage answer = await http.SendAsync(watch, HttpCompletionOption.ResponseHeadersRead);
            using StreamReader lines = new(await answer.Content.ReadAsStreamAsync());
            using CancellationTokenSource deadline = new(Eventually.Deadline);
            string created = Normalized((await lines.ReadLineAsync(deadline.Token))!);
            await http.PostAsync($"{member.ClientUrl}/v3/kv/put", new StringContent("""{"key":"Zm9v","value":"YmFy"}"""));
            return $"{created}\n{Normalized((await lines.ReadLineAsync(deadline.Token))!)}";
        });
    }

    [SkippableFact]
    public async Task Probes_get_the_same_responses()
    {
        await using ServerPair servers = await ServerPair.StartAsync();
        foreach ((string method, string path) in ((string, string)[])
            [
                ("GET", "/health"),
                ("GET", "/health?serializable=true"),
                ("GET", "/health?exclude=NOSPACE"),
                ("POST", "/health"),
                ("GET", "/"),
                ("GET", "/v2/keys"),
            ])
        {
            await servers.CompareAsync($"{method} {path}", async member =>
            {
                using HttpClient http = new();
                using HttpResponseMessage answer =
                    await http.SendAsync(new HttpRequestMessage(new HttpMethod(method), member.ClientUrl + path));
                string text = await answer.Content.ReadAsStringAsync();
                return $"{(int)answer.StatusCode} {(answer.IsSuccessStatusCode ? JsonNode.Parse(text)!["health"] : text)}";
            });
        }
    }

    /// <summary>Behind a proxy that takes TLS off, requests say https although the connection is in clear text.</summary>
    [SkippableFact]
    public async Task Requests_that_came_by_tls_to_a_proxy_are_served()
    {
        await using ServerPair servers = await ServerPair.StartAsync();
        await servers.CompareAsync(
            "a request whose scheme is https", member => RawHttp2.CallWithSchemeHttpsAsync(new Uri(member.ClientUrl)));
    }

    private static IEnumerable<(string Path, string Body)> Calls() =>
    [
        ("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}"""),
        ("/v3/kv/put", """{"key":"Zm9v","value":"YmF6","prev_kv":true,"lease":"0"}"""),
        ("/v3/kv/range", """{"key":"Zm9v"}"""),
        ("/v3beta/kv/range", """{"key":"AA==","range_end":"AA==","limit":1,"sort_order":"DESCEND","countOnly":true}"""),
        ("/v3/kv/range", """{"key":"Zm9v","of_another_version":[1]}"""),
        ("/v3/kv/range", "{}"),
        ("/v3/kv/range", ""),
        ("/v3/kv/txn", """
            {"compare":[{"key":"Zm9v","target":"VERSION","version":"2"}],
             "success":[{"requestPut":{"key":"YQ==","value":"MQ=="}},{"request_range":{"key":"YQ=="}}]}
            """),
        ("/v3/kv/deleterange", """{"key":"YQ==","prev_kv":true}"""),
        ("/v3/kv/compaction", """{"revision":"3"}"""),
        ("/v3/kv/compaction", """{"revision":"3"}"""),
        ("/v3/lease/grant", """{"ID":"77","TTL":"100"}"""),
        ("/v3/lease/grant", """{"ID":77,"TTL":100}"""),
        ("/v3/lease/keepalive", """{"ID":"77"}{"ID":"78"}"""),
        ("/v3/lease/leases", "{}"),
        ("/v3/kv/lease/revoke", """{"ID":"77"}"""),
        ("/v3/lease/revoke", """{"ID":"77"}"""),
        ("/v3/election/leader", """{"name":"Zm9v"}"""),
        ("/v3/election/proclaim", "{}"),
        ("/v3/maintenance/transfer-leadership", """{"targetID":"5"}"""),
    ];

    /// <summary>Each generation of etcd's gateway writes spaces, order and errors in its own way; a client reads the same.</summary>
    private static string Normalized(string answer)
    {
        List<string> objects = [];
        foreach (string line in answer.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            JsonObject message = JsonNode.Parse(line)!.AsObject();
            if (message.ContainsKey("message")) message.Remove("error");
            JsonObject? header = (message["result"] ?? message)["header"]?.AsObject();
            foreach (string name in OfTheServerAlone) header?.Remove(name);
            objects.Add(Sorted(message).ToJsonString());
        }

        return string.Join('\n', objects);
    }

    private static JsonNode Sorted(JsonNode node) => node switch
    {
        JsonObject message => new JsonObject(message.OrderBy(each => each.Key, StringComparer.Ordinal)
            .Select(each => KeyValuePair.Create(each.Key, each.Value is null ? null : (JsonNode?)Sorted(each.Value)))),
        JsonArray list => new JsonArray([.. list.Select(each => Sorted(each!))]),
        _ => node.DeepClone(),
    };
}
