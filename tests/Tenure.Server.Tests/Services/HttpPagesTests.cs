using System.Net;
using System.Net.Sockets;
using Tenure.Server.Tests.Client;

namespace Tenure.Server.Tests.Services;

/// <summary>What is served by HTTP/1.1 on the port of gRPC. How etcd answers the same is asked in Tenure.EndToEnd.Tests.</summary>
public sealed class HttpPagesTests : ServiceTest
{
    private readonly HttpClient _http = new();

    [Theory]
    [InlineData("/livez", "ok\n")]
    [InlineData("/readyz", "ok\n")]
    [InlineData("/livez?verbose", "[+]serializable_read ok\nok\n")]
    [InlineData("/readyz?verbose&exclude=linearizable_read&exclude=data_corruption", "[+]serializable_read ok\n[+]non_learner ok\nok\n")]
    [InlineData("/readyz/linearizable_read", "ok\n")]
    public async Task Probes_of_orchestrators_are_served(string path, string answer) =>
        (await FetchAsync(path)).ShouldBe((HttpStatusCode.OK, answer));

    [Fact]
    public async Task Metrics_report_the_leader_and_the_revision()
    {
        await PutAsync("a", "1");

        (_, string text) = await FetchAsync("/metrics");

        text.ShouldContain("\netcd_server_has_leader 1\n");
        text.ShouldContain("\netcd_debugging_mvcc_current_revision 2\n");
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("5")]
    [InlineData("{\"key\":\"%%%\"}")]
    [InlineData("{\"key\":5}")]
    [InlineData("{\"key\":\"Zm9v\",\"lease\":\"many\"}")]
    [InlineData("{\"key\":\"Zm9v\"}{\"key\":\"Zm9v\"}")]
    [InlineData("key=Zm9v")]
    public async Task What_is_no_message_is_refused_in_one_line(string body)
    {
        (HttpStatusCode status, string text) = await PostAsync("/v3/kv/put", new StringContent(body));

        status.ShouldBe(HttpStatusCode.BadRequest);
        text.ShouldNotContain("\n");
        (await FetchAsync("/metrics")).Text
            .ShouldContain("\netcd_debugging_mvcc_current_revision 1\n", customMessage: "nothing was written");
    }

    [Fact]
    public async Task A_message_above_the_limit_is_refused()
    {
        string value = Convert.ToBase64String(new byte[2_098_000]);

        (await PostAsync("/v3/kv/put", new StringContent($$"""{"key":"Zm9v","value":"{{value}}"}"""))).Status
            .ShouldBe(HttpStatusCode.TooManyRequests);
    }

    [Fact]
    public async Task A_web_page_cannot_write()
    {
        using StringContent put = new("""{"key":"Zm9v"}""");
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(Server.Url, "/v3/kv/put")) { Content = put };
        request.Headers.Add("Origin", "http://example.com");

        using HttpResponseMessage answer = await _http.SendAsync(request);

        answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_connection_that_says_nothing_does_not_hold_up_the_stop()
    {
        using TcpClient silent = new();
        await silent.ConnectAsync(Server.Url.Host, Server.Url.Port);
        await FetchAsync("/livez");

        await Server.StopAsync().WaitAsync(TestDeadline.Length);
    }

    private protected override EtcdServerOptions Change(EtcdServerOptions options) => options with { StopGrace = TimeSpan.FromHours(1) };

    private async Task<(HttpStatusCode Status, string Text)> FetchAsync(string path)
    {
        using HttpResponseMessage answer = await _http.GetAsync(new Uri(Server.Url, path));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task<(HttpStatusCode Status, string Text)> PostAsync(string path, HttpContent content)
    {
        using HttpResponseMessage answer = await _http.PostAsync(new Uri(Server.Url, path), content);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
