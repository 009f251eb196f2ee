using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Peers.Jobs;

namespace Tenure.Peers.Features;

/// <summary>Times a POST that a follower forwards to the leader, and the same request to a service without Tenure.</summary>
internal static class Forwarding
{
    public static async Task<Times> MeasureAsync(Database database, int kilobytes)
    {
        byte[] body = new byte[kilobytes * 1000];
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        string plain = await StartAsync(database, hasTenure: false);
        string leader = await StartAsync(database, hasTenure: true);

        // The response comes when this replica leads, so the next one follows.
        await PostAsync(leader, servedBy: leader);
        string follower = await StartAsync(database, hasTenure: true);
        return await Times.AlternateAsync(() => PostAsync(plain, servedBy: plain), () => PostAsync(follower, servedBy: leader));

        Task<double> PostAsync(string address, string servedBy) => Times.OfAsync(async () =>
        {
            using HttpResponseMessage response = await client.PostAsync(address, new ByteArrayContent(body));
            string text = await response.Content.ReadAsStringAsync();
            if (text != $"{servedBy} {body.Length}") throw new InvalidOperationException($"{address}: {response.StatusCode}, '{text}'");
        });
    }

    /// <summary>Returns the address of a service that responds with that address and the length of the body.</summary>
    private static async Task<string> StartAsync(Database database, bool hasTenure)
    {
        string address = $"http://127.0.0.1:{Servers.FreePort()}";
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(address);
        database.AddShop(builder.Services).AddRoutingCore();
        if (hasTenure)
        {
            builder.Services.AddTenure<Shop>("shop")
                .RunWhileLeader<IServiceProvider>("prices", (_, _) => Task.CompletedTask)
                .AddLeaderElection("prices", election => election
                    .ServeLeaderEndpoints()
                    .Configure(options => options.Address = new(address)));
        }

        WebApplication app = database.Own(builder.Build());
        IEndpointConventionBuilder endpoint = app.MapPost("/", async context =>
        {
            using MemoryStream received = new();
            await context.Request.Body.CopyToAsync(received);
            await context.Response.WriteAsync($"{address} {received.Length}");
        });
        if (hasTenure) endpoint.RequireLeader();
        await app.StartAsync();
        return address;
    }
}
