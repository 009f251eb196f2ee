using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Manual.Tests;

/// <summary>A page without a policy on a test server, which the host maps only while it starts, as with a Startup class.</summary>
public sealed class DashboardHostTests
{
    [Fact]
    public async Task A_test_server_serves_the_page_in_development()
    {
        using IHost host = Build("Development");
        await host.StartAsync();
        using HttpClient http = host.GetTestClient();

        (await http.GetStringAsync(new Uri("/tenure/api/state", UriKind.Relative))).ShouldContain("report");
        await host.StopAsync();
    }

    [Fact]
    public async Task The_host_does_not_start_in_production()
    {
        using IHost host = Build("Production");

        (await Should.ThrowAsync<OptionsValidationException>(() => host.StartAsync())).Message.ShouldContain("policy of its own");
    }

    private static IHost Build(string environment) => new HostBuilder()
        .ConfigureWebHost(web => web.UseTestServer().UseEnvironment(environment)
            .ConfigureServices(services => services.AddRouting().AddTenure("shop")
                .WithoutDatabase(election => election.UseInMemory())
                .AddJob<IServiceProvider>("report", "@never", (_, _) => Task.CompletedTask))
            .Configure(app => app.UseRouting().UseEndpoints(endpoints => endpoints.MapTenure())))
        .Build();
}
