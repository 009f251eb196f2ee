using System.Net;

namespace Tenure.AspNetCore.Tests;

/// <summary>A gateway cannot pass a client's connection on, and a replica of the previous release can.</summary>
public sealed class UnsignedRequestTests
{
    private const int ClientHidden = 442;
    private const int PortIsAmbiguous = 443;

    private static readonly Lazy<Type> Previous = new(() => Released.Previous.Load(typeof(GuardedService)));

    [Fact]
    public async Task They_are_served_with_a_warning_if_the_port_is_certain()
    {
        await using GuardedReplicas service = new() { Endpoints = ["Public"] };
        GuardedReplicas.Replica owner = await service.StartAsync("member"), gateway = await service.StartAsync("gateway");
        using HttpClient client = GuardedReplicas.CreateClient(IPAddress.Loopback);

        using HttpResponseMessage response = await client.PostAsync(gateway.Url("Public", "acme/request?a=b"), new StringContent("x"));

        (await response.Content.ReadAsStringAsync()).ShouldStartWith("POST |/acme/request?a=b");
        await Eventually.IsTrueAsync("it warns", () => owner.Events.Contains(ClientHidden));
    }

    [Theory]
    [InlineData(null, 503)]
    [InlineData("Public", 403)]
    public async Task They_do_not_reach_a_port_that_Tenure_has_chosen_among_several(string? published, int status)
    {
        await using GuardedReplicas service = new() { Published = published };
        GuardedReplicas.Replica owner = await service.StartAsync("member"), gateway = await service.StartAsync("gateway");

        (await AskForAdminPageAsync(gateway)).ShouldBe(status);

        if (status == 503) await Eventually.IsTrueAsync("it says why", () => owner.Events.Contains(PortIsAmbiguous));
    }

    /// <summary>The endpoint sees the client's port, and refuses it. Without a signature, the status would be 503.</summary>
    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "All")]
    public async Task Requests_beside_the_previous_release_are_signed(bool isOwnerPrevious)
    {
        await using GuardedReplicas service = new();
        await service.StartAsync("member", isOwnerPrevious ? Previous.Value : null);
        GuardedReplicas.Replica sender = await service.StartAsync("member", isOwnerPrevious ? null : Previous.Value);

        (await AskForAdminPageAsync(sender)).ShouldBe(403);
    }

    private static async Task<int> AskForAdminPageAsync(GuardedReplicas.Replica replica)
    {
        using HttpClient client = GuardedReplicas.CreateClient(IPAddress.Loopback);
        using HttpResponseMessage response = await client.GetAsync(replica.Url("Public", "acme/admin"));
        return (int)response.StatusCode;
    }
}
