using System.Net;
using Npgsql;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Two processes of samples/TenantService gain and lose tenants, and one of them stops.</summary>
[Trait("Category", "All")]
public sealed class TenantServiceTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly string[] Tenants = ["acme", "globex", "initech"];

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly PortLease _first = PortLease.Take(), _second = PortLease.Take();
    private readonly List<ChildProcess> _processes = [];
    private PostgresServer? _server;

    [SkippableFact]
    public async Task Any_replica_serves_each_tenant_from_its_own_database_while_tenants_and_replicas_change()
    {
        _server = await PostgresServer.StartAsync();
        (await Start("setup").WaitForExitAsync()).ShouldBe(0);
        ChildProcess[] replicas = await Task.WhenAll(StartReplicaAsync(_first), StartReplicaAsync(_second));

        (await SendAsync(HttpMethod.Put, _first, "admin/tenants/a;b")).ShouldBe(HttpStatusCode.BadRequest);
        foreach (string tenant in Tenants)
        {
            (await SendAsync(HttpMethod.Put, _first, $"admin/tenants/{tenant}")).ShouldBe(HttpStatusCode.NoContent);
            await OrderAsync(_first, tenant);
            await OrderAsync(_second, tenant);
        }

        foreach (string tenant in Tenants) await WaitForShipmentsAsync(tenant, count: 2);
        (await SendAsync(HttpMethod.Get, _second, "admin/tenure/")).ShouldBe(HttpStatusCode.OK);
        await WaitForTextAsync(_second, "admin/tenure/api/state", "\"shop\"");

        (await SendAsync(HttpMethod.Delete, _second, "admin/tenants/initech")).ShouldBe(HttpStatusCode.NoContent);
        await Eventually.IsTrueAsync(
            "the removed tenant is not found",
            async _ => await SendAsync(HttpMethod.Get, _first, "tenants/initech/orders") == HttpStatusCode.NotFound);

        replicas[0].Send(Signal.Terminate);
        (await replicas[0].WaitForExitAsync()).ShouldBe(0);
        foreach (string tenant in Tenants[..2]) await OrderAsync(_second, tenant);
        foreach (string tenant in Tenants[..2]) await WaitForShipmentsAsync(tenant, count: 3);
        await WaitForTextAsync(_second, "health", "Healthy");

        await using var acme = NpgsqlDataSource.Create($"{_server.ConnectionString};Database=shop_acme");
        await using NpgsqlCommand unfenced = acme.CreateCommand("""DELETE FROM "Orders" """);
        (await Should.ThrowAsync<PostgresException>(unfenced.ExecuteNonQueryAsync())).Message.ShouldContain("'shop'");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (ChildProcess process in _processes)
        {
            output.WriteLine($"--- {process.Id}\n{process.Output}\n{process.Errors}");
            await process.DisposeAsync();
        }

        if (_server is not null) await _server.DisposeAsync();
        _client.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    private static string Url(PortLease replica, string path = "") => $"http://127.0.0.1:{replica.Number}/{path}";

    private ChildProcess Start(string argument)
    {
        string catalog = $"--ConnectionStrings:Catalog={_server!.ConnectionString};Database=catalog";
        _processes.Add(ChildProcess.Start(
            "dotnet",
            [SampleSuite.Built("TenantService"), argument, "--environment=Development", catalog],
            workingDirectory: Path.Combine(SourceTree.Root, "samples", "TenantService")));
        return _processes[^1];
    }

    private async Task<ChildProcess> StartReplicaAsync(PortLease port)
    {
        ChildProcess process = Start($"--urls={Url(port)}");
        await process.Output.WaitForAsync(
            line => line.Contains("Now listening", StringComparison.Ordinal), "it listens");
        await WaitForTextAsync(port, "ready", "Healthy");
        return process;
    }

    private async Task<HttpStatusCode> SendAsync(HttpMethod method, PortLease replica, string path)
    {
        using HttpRequestMessage request = new(method, Url(replica, path));
        using HttpResponseMessage response = await _client.SendAsync(request);
        return response.StatusCode;
    }

    private async Task OrderAsync(PortLease replica, string tenant) =>
        (await SendAsync(HttpMethod.Post, replica, $"tenants/{tenant}/orders?product={tenant}"))
            .ShouldBe(HttpStatusCode.OK);

    private Task WaitForTextAsync(PortLease replica, string path, string text) =>
        Eventually.IsTrueAsync($"/{path} has {text}", async token =>
        {
            using HttpResponseMessage response = await _client.GetAsync(Url(replica, path), token);
            return (await response.Content.ReadAsStringAsync(token)).Contains(text, StringComparison.Ordinal);
        });

    private Task WaitForShipmentsAsync(string tenant, int count) =>
        Eventually.IsTrueAsync($"the orders of {tenant} are shipped", async token =>
        {
            var orders = await _client.GetFromJsonAsync<ListedOrder[]>(Url(_second, $"tenants/{tenant}/orders"), token);
            orders.ShouldNotBeNull().Select(order => order.Product).ShouldBe(Enumerable.Repeat(tenant, count));
            return orders.All(order => order.ShippedBy is not null);
        });

    private sealed record ListedOrder(string Product, string? ShippedBy);
}
