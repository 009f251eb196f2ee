using Tenure.Server.Maintenance;

namespace Tenure.Server.Tests.Services;

/// <summary>Requests in JSON at the edges of the format, on a server that takes large ones.</summary>
public sealed class JsonGatewayTests : ServiceTest
{
    [Fact]
    public async Task An_id_that_comes_as_a_number_is_not_rounded()
    {
        await GrantAsync(id: 7587869165110300001);

        (await PostAsync("lease/keepalive", """{"ID":7587869165110300001}""" + "\n"))
            .ShouldContain("\"ID\":\"7587869165110300001\",\"TTL\":\"600\"");
    }

    [Fact]
    public async Task Many_renewals_get_their_responses_in_order_before_the_error_of_a_malformed_one()
    {
        string requests = string.Concat(Enumerable.Range(1, 3000).Select(id => $$"""{"ID":{{id}}}"""));

        string[] lines = (await PostAsync("lease/keepalive", requests + "{]")).Split('\n');

        for (int id = 1; id <= 3000; id++) lines[id - 1].ShouldContain($"\"ID\":\"{id}\"");
        lines[3000].ShouldEndWith("\"code\":3}}");
    }

    [Fact]
    public async Task A_request_may_be_as_large_as_with_grpc() =>
        (await PostAsync("kv/put", $$"""{"key":"YQ==","value":"{{new string('A', 6 << 20)}}"}""")).ShouldContain("\"revision\":\"2\"");

    [Fact]
    public async Task The_deepest_transaction_gets_its_response()
    {
        string request = """{"success":[{"request_put":{"key":"YQ=="}}]}""";
        for (int level = 0; level < 20; level++) request = $$"""{"success":[{"request_txn":{{request}}}]}""";

        (await PostAsync("kv/txn", request)).ShouldContain("response_put");
    }

    /// <summary>etcdctl 3.6 divides by it.</summary>
    [Fact]
    public async Task An_empty_store_has_a_size() => (await PostAsync("maintenance/status", "{}")).ShouldContain("\"dbSize\":");

    private protected override EtcdServerOptions Change(EtcdServerOptions options) =>
        options with { Limits = new ServerLimits(RequestLength: 5 << 20) };

    private async Task<string> PostAsync(string path, string json)
    {
        using HttpClient http = new();
        using HttpResponseMessage answer = await http.PostAsync(new Uri(Server.Url, $"/v3/{path}"), new StringContent(json));
        return await answer.Content.ReadAsStringAsync();
    }
}
