using Tenure.Server.Tests.Access;
using Tenure.Server.Tests.Grpc;

namespace Tenure.Server.Tests.Services;

/// <summary>Headers of JSON requests that etcd's gateway turns into metadata. The expected statuses are those of etcd 3.5.</summary>
public sealed class JsonMetadataTests : UserTest
{
    [Theory]
    [InlineData("Grpc-Metadata-Hasleader", "true", 503)]
    [InlineData("Grpc-Timeout", "5x", 400)]
    [InlineData("Grpc-Timeout", "0S", 200)]
    [InlineData("Grpc-Timeout", "", 200)]
    [InlineData("Grpc-Timeout", "-1n", 504)]
    [InlineData("Grpc-Timeout", "500000000000n", 200)]
    public async Task A_header_acts_at_a_member_without_a_leader(string name, string value, int status)
    {
        await using EchoServer server = await EchoServer.StartAsync(hasLeader: () => false);

        (await PostAsync(new Uri($"http://{server.Endpoint}/v3/echo"), (name, value))).ShouldBe(status);
    }

    [Fact]
    public async Task A_token_counts_under_both_names_and_before_the_credentials_for_a_proxy()
    {
        await AddUsersAsync();
        string token = await LoginAsync("root", "top");
        Uri users = new(Server.Url, "/v3/auth/user/list");

        (await PostAsync(users, ("Grpc-Metadata-Authorization", token))).ShouldBe(200);
        (await PostAsync(users, ("Grpc-Metadata-Token", token), ("Authorization", "Basic eDp5"))).ShouldBe(200);
    }

    private static async Task<int> PostAsync(Uri url, params (string Name, string Value)[] headers)
    {
        using HttpClient http = new();
        foreach ((string name, string value) in headers) http.DefaultRequestHeaders.TryAddWithoutValidation(name, value);
        using HttpResponseMessage response = await http.PostAsync(url, Json("{}"));
        return (int)response.StatusCode;
    }
}
