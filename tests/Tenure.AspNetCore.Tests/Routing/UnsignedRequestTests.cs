using System.Net;

namespace Tenure.AspNetCore.Tests;

/// <summary>Gateways and replicas of version 0.1.878 cannot pass a client's connection on.</summary>
public sealed class UnsignedRequestTests
{
    private const int ClientHidden = 442;
    private const int PortIsAmbiguous = 443;

    private static readonly Lazy<Type> Previous = new(() => Released.Previous.Load(typeof(GuardedService)));
    private static readonly Lazy<Type> Version878 = new(() => Released.Version878.Load(typeof(GuardedService)));

    [SkippableTheory]
    [InlineData("member", "current", "gateway", "Public")]
    public async Task They_are_served_with_a_warning_if_the_port_is_certain(string role, string owner, string sender, string endpoints)
    {
        await using GuardedReplicas service = new() { Endpoints = endpoints.Split(' ') };
        var (receiver, other) = await StartAsync(service, role, owner, sender);
        using HttpClient client = GuardedReplicas.CreateClient(IPAddress.Loopback);

        using HttpResponseMessage response =
            await client.PostAsync(other.Url(service.Endpoints[0], "acme/request?a=b"), new StringContent("x"));

        (await response.Content.ReadAsStringAsync()).ShouldStartWith("POST |/acme/request?a=b");
        await Eventually.IsTrueAsync("it warns", () => (owner == "current" ? receiver : other).Events.Contains(ClientHidden));
    }

    [SkippableTheory]
    [InlineData("current", "gateway", null, 503)]
    [InlineData("current", "gateway", "Public", 403)]
    public async Task They_do_not_reach_a_port_that_Tenure_has_chosen_among_several(
        string owner, string sender, string? published, int status)
    {
        await using GuardedReplicas service = new() { Published = published };
        var (receiver, other) = await StartAsync(service, "member", owner, sender);
        using HttpClient client = GuardedReplicas.CreateClient(IPAddress.Loopback);

        using HttpResponseMessage response = await client.GetAsync(other.Url("Public", "acme/admin"));

        ((int)response.StatusCode).ShouldBe(status);
        if (status != 503) return;
        await Eventually.IsTrueAsync("it says why", () => (owner == "current" ? receiver : other).Events.Contains(PortIsAmbiguous));
    }

    [SkippableTheory]
    [InlineData("leader", "878", "current", "Public")]
    [InlineData("leader", "current", "878", "Public")]
    [InlineData("member", "878", "current", "Secure Public")]
    [InlineData("member", "current", "878", "Secure Public")]
    [Trait("Category", "Long")]
    public Task Requests_beside_version_878_are_served_with_a_warning(string role, string owner, string sender, string endpoints) =>
        They_are_served_with_a_warning_if_the_port_is_certain(role, owner, sender, endpoints);

    [SkippableTheory]
    [InlineData("878", "current", null, 503)]
    [InlineData("current", "878", null, 503)]
    [InlineData("878", "current", "Public", 403)]
    [InlineData("current", "878", "Public", 403)]
    [Trait("Category", "Long")]
    public Task Requests_beside_version_878_do_not_reach_a_chosen_port(string owner, string sender, string? published, int status) =>
        They_do_not_reach_a_port_that_Tenure_has_chosen_among_several(owner, sender, published, status);

    /// <summary>The endpoint sees the client's port, and refuses it. Without a signature, the status would be 503.</summary>
    [SkippableTheory]
    [InlineData("previous", "current")]
    [InlineData("current", "previous")]
    [Trait("Category", "All")]
    public Task Requests_beside_the_previous_release_are_signed(string owner, string sender) =>
        They_do_not_reach_a_port_that_Tenure_has_chosen_among_several(owner, sender, published: null, status: 403);

    private static async Task<(GuardedReplicas.Replica, GuardedReplicas.Replica)> StartAsync(
        GuardedReplicas service, string role, string owner, string sender)
    {
        return (await service.StartAsync(role, VersionOf(owner)),
            await service.StartAsync(sender == "gateway" ? sender : role, VersionOf(sender)));

        static Type? VersionOf(string name) => name switch
        {
            "previous" => Previous.Value,
            "878" => Version878.Value,
            _ => null,
        };
    }
}
