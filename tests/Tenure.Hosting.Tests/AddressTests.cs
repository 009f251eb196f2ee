using System.Net;
using System.Net.NetworkInformation;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.Hosting.Tests;

/// <summary>A replica that serves the leader's endpoints finds the address of its own web server.</summary>
public sealed class AddressTests
{
    private readonly InMemoryElections _elections = new();

    [Theory]
    [InlineData("urls", "http://localhost:{0}")]
    [InlineData("urls", "http://127.0.0.1:0;http://127.0.0.1:{0}")]
    [InlineData("Kestrel:Endpoints:Web:Url", "http://127.0.0.1:{0}")]
    [InlineData("code", "http://127.0.0.1:{0}")]
    public async Task Another_replica_reaches_the_leader_at_the_address_that_it_found(string setting, string value)
    {
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        await using WebApplication leader = Build(first.Number, setting, value);
        await using WebApplication standby = Build(second.Number, setting, value);
        await leader.StartAsync();
        using HttpClient client = new();
        (await client.GetFromJsonAsync<int>($"http://127.0.0.1:{first.Number}/leader")).ShouldBe(first.Number);
        await standby.StartAsync();

        (await client.GetFromJsonAsync<int>($"http://127.0.0.1:{second.Number}/leader")).ShouldBe(first.Number);
    }

    /// <summary>The server is not started, because a test listens only on loopback.</summary>
    [SkippableTheory]
    [InlineData("http_ports", "{0}", "http")]
    [InlineData("urls", "http://+:{0}", "http")]
    [InlineData("urls", "http://localhost:1;http://0.0.0.0:{0}", "http")]
    [InlineData("urls", "http://*:1;https://*:{0}", "https")]
    public async Task A_wildcard_becomes_an_address_of_this_machine(string setting, string value, string scheme)
    {
        await using WebApplication replica = Build(8080, setting, value);
        IPAddress[] own = [.. NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(each => each.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address)];
        Skip.If(own.All(address => IPAddress.IsLoopback(address) || address.IsIPv6LinkLocal), "This machine has only loopback.");

        Uri address = AddressOf(replica)!;

        (address.Scheme, address.Port).ShouldBe((scheme, 8080));
        own.ShouldContain(IPAddress.Parse(address.Host));
        address.IsLoopback.ShouldBeFalse();
    }

    [Theory]
    [InlineData("Kestrel:Endpoints:Grpc:Protocols", "Http2", 8080)]
    [InlineData("preferHostingUrls", "true", 9090)]
    public async Task The_address_is_one_at_which_the_server_accepts_ordinary_requests(string setting, string value, int port)
    {
        await using WebApplication replica = Build(8080, "Kestrel:Endpoints:Http:Url", "http://127.0.0.1:{0}", builder =>
        {
            builder.Configuration["Kestrel:Endpoints:Grpc:Url"] = "http://127.0.0.1:8081";
            builder.Configuration["urls"] = "http://127.0.0.1:9090";
            builder.Configuration[setting] = value;
        });

        AddressOf(replica)!.Port.ShouldBe(port);
    }

    [Fact]
    public async Task A_replica_that_forwards_to_itself_says_that_the_leader_has_its_address()
    {
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        await using WebApplication leader = Build(first.Number, "urls", "http://127.0.0.1:{0}", builder =>
            builder.Services.Configure<LeaderElectionOptions>("work", options =>
                (options.CandidateId, options.Address) = ("a", new Uri($"http://127.0.0.1:{second.Number}"))));
        await using WebApplication standby = Build(second.Number, "urls", "http://127.0.0.1:{0}", timeout: TimeSpan.FromSeconds(1));
        await leader.StartAsync();
        using HttpClient client = new();
        (await client.GetFromJsonAsync<int>($"http://127.0.0.1:{first.Number}/leader")).ShouldBe(first.Number);
        await standby.StartAsync();

        await Eventually.IsTrueAsync("the response names the cause", async token =>
        {
            using HttpResponseMessage response = await client.GetAsync($"http://127.0.0.1:{second.Number}/leader", token);
            return (await response.Content.ReadAsStringAsync(token)).Contains("needs an Address of its own", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task An_address_in_the_options_stays()
    {
        await using WebApplication replica = Build(8080, "http_ports", "{0}", builder =>
            builder.Services.Configure<LeaderElectionOptions>("work", options => options.Address = new Uri("http://web-1:80")));

        AddressOf(replica).ShouldBe(new Uri("http://web-1"));
    }

    [Fact]
    public async Task A_replica_whose_server_listens_elsewhere_does_not_start()
    {
        using PortLease configured = PortLease.Take(), real = PortLease.Take();
        await using WebApplication replica = Build(configured.Number, "urls", "http://127.0.0.1:{0}", builder =>
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, real.Number)));

        (await Should.ThrowAsync<OptionsValidationException>(replica.StartAsync()))
            .Message.ShouldStartWith("Election 'work': Address: ServeLeaderEndpoints needs the URL");
        _elections.CountCandidates("work").ShouldBe(0);
    }

    private static Uri? AddressOf(WebApplication replica)
    {
        replica.Services.GetRequiredService<ILeaderElection>();
        return replica.Services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("work").Address;
    }

    private WebApplication Build(
        int port, string setting, string value, Action<WebApplicationBuilder>? configure = null, TimeSpan? timeout = null)
    {
        string text = value.Replace("{0}", $"{port}", StringComparison.Ordinal);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration[setting] = text;
        builder.Services.AddSingleton(_elections);
        builder.Services.AddLeaderElection("work", TestHost.Sturdy).UseInMemory()
            .ServeLeaderEndpoints(endpoints => endpoints.Timeout = timeout ?? Eventually.Deadline);
        configure?.Invoke(builder);
        WebApplication replica = builder.Build();
        if (setting == "code") replica.Urls.Add(text);
        replica.MapGet("/leader", () => port).RequireLeader();
        return replica;
    }
}
