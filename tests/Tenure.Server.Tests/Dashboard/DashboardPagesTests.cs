using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Services;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Dashboard;

/// <summary>The dashboard as HTTP. How it looks and works in a browser is tested in Tenure.Dashboard.Tests.</summary>
public sealed class DashboardPagesTests : ServiceTest
{
    private readonly HttpClient _http = new();

    [Fact]
    public async Task Only_a_browser_gets_the_page()
    {
        using HttpResponseMessage plain = await _http.GetAsync(Server.Url);
        using HttpRequestMessage request = new(HttpMethod.Get, Server.Url);
        request.Headers.Add("Accept", "text/html,application/xhtml+xml,*/*;q=0.8");
        using HttpResponseMessage page = await _http.SendAsync(request);

        plain.StatusCode.ShouldBe(HttpStatusCode.NotFound);
        page.StatusCode.ShouldBe(HttpStatusCode.OK);
        string policy = page.Headers.GetValues("Content-Security-Policy").Single();
        policy.ShouldStartWith("default-src 'none'; style-src 'sha256-");
        policy.ShouldNotContain("unsafe");
    }

    [Fact]
    public async Task A_write_with_an_old_token_is_counted_and_one_with_another_reason_is_not()
    {
        long lease = await GrantAsync();
        string key = $"billing/{lease:x}";
        long token = (await PutAsync(key, "worker-1", lease)).Header.Revision;
        await TestDeadline.UntilAsync(
            "the election", async () => (await StateAsync()).GetProperty("elections").GetProperty("total").GetInt32() == 1);
        await GuardedPutAsync(
            key, token, new Compare { Key = Text("invoices"), Target = Compare.Types.CompareTarget.Version, Version = 7 });
        await RevokeAsync(lease);

        await GuardedPutAsync(key, token);
        await GuardedPutAsync(key, token);
        // The node counts a write after its response, but before it applies the next one.
        await PutAsync("next", "");

        JsonElement refused = (await StateAsync()).GetProperty("refused").EnumerateArray().ShouldHaveSingleItem();
        refused.GetProperty("writes").GetInt32().ShouldBe(2);
        refused.GetProperty("holder").GetString().ShouldBe("worker-1");
        refused.GetProperty("key").GetString().ShouldBe("invoices");
        (await _http.GetStringAsync(new Uri(Server.Url, "/metrics"))).ShouldContain("\ntenure_refused_writes_total 2\n");
    }

    [Theory]
    [InlineData("limit=-1")]
    [InlineData("limit=many&open=&open=nothing")]
    [InlineData("search=%ff%00&limit=99999999999999999999")]
    public async Task A_query_that_makes_no_sense_counts_as_missing(string query) =>
        (await StateAsync(query)).GetProperty("members").GetArrayLength().ShouldBe(1);

    private async Task<JsonElement> StateAsync(string query = "")
    {
        using JsonDocument document = JsonDocument.Parse(await _http.GetStringAsync(new Uri(Server.Url, $"/dashboard/state?{query}")));
        return document.RootElement.Clone();
    }

    private async Task GuardedPutAsync(string leader, long token, params Compare[] others)
    {
        TxnResponse answer = await TxnAsync(new TxnRequest
        {
            Compare = { new Compare { Key = Text(leader), Target = Compare.Types.CompareTarget.Create, CreateRevision = token }, others },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Text("invoices"), Value = ByteString.Empty } } },
        });
        answer.Succeeded.ShouldBeFalse();
    }
}
