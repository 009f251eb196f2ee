using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The services that the page's policy needs.</summary>
public sealed class PolicyServicesTests
{
    [Theory]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task A_policy_needs_the_services_for_authorization(string environment) =>
        (await RefusalAsync(_ => { }, RequireOperator, environment)).ShouldContain("call builder.Services.AddAuthorization()");

    [Fact]
    public async Task A_policy_that_asks_for_no_user_needs_no_scheme() =>
        (await StatusAsync(all => all.AddAuthorization(), page => page.RequireAuthorization(policy => policy.RequireAssertion(_ => true))))
            .ShouldBe(HttpStatusCode.OK);

    [Fact]
    public async Task An_anonymous_page_needs_no_services() =>
        (await StatusAsync(_ => { }, page => page.AllowAnonymous())).ShouldBe(HttpStatusCode.OK);

    private static void RequireOperator(IEndpointConventionBuilder page) =>
        page.RequireAuthorization(policy => policy.RequireRole("operator"));

    private static async Task<string> RefusalAsync(
        Action<IServiceCollection> add, Action<IEndpointConventionBuilder> protect, string environment) =>
        (await Should.ThrowAsync<OptionsValidationException>(() => StatusAsync(add, protect, environment))).Message;

    private static async Task<HttpStatusCode> StatusAsync(
        Action<IServiceCollection> add, Action<IEndpointConventionBuilder> protect, string environment = "Production")
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = environment });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRouting().AddShop().AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed);
        add(builder.Services);
        await using WebApplication app = builder.Build();
        protect(app.MapTenure());
        await app.StartAsync();

        using HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false });
        using HttpResponseMessage response = await http.GetAsync(new Uri($"{app.Urls.Single()}/tenure/api/state"));
        await app.StopAsync();
        return response.StatusCode;
    }
}
