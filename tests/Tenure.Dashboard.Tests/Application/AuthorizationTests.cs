using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Who may use the dashboard of an application.</summary>
public sealed class AuthorizationTests
{
    private static readonly object Report = new { name = "report" };

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => new ManualPage("docs/library/dashboard.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task A_host_without_a_policy_starts_only_in_development()
    {
        (await Should.ThrowAsync<OptionsValidationException>(() => Replica.StartAsync(AddJob, app => app.MapTenure())))
            .Message.ShouldContain("needs an authorization policy");

        await using Replica replica = await Replica.StartAsync(AddJob, app => app.MapTenure(), environment: "Development");
        replica.Role = null;
        (await replica.PostAsync("jobs/pause", Report)).ShouldBe("204");
    }

    [Fact]
    public async Task A_host_without_work_and_without_a_policy_stops_and_serves_nothing()
    {
        await using Replica replica = await Replica.StartAsync(_ => { }, app => app.MapTenure());
        int exitCode = Environment.ExitCode;
        Environment.ExitCode = 0;

        exitCode.ShouldBe(1);
        replica.App.Lifetime.ApplicationStopping.IsCancellationRequested.ShouldBeTrue();
        (await StatusAsync(replica, "/api/state")).ShouldBe(HttpStatusCode.Forbidden);
    }

    [Theory]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task A_host_with_a_policy_does_not_start_without_the_services_for_authorization(string environment)
    {
        await using WebApplication guarded = Build(), open = Build();
        guarded.MapTenure().RequireAuthorization(policy => policy.RequireRole("operator"));
        IEndpointConventionBuilder page = open.MapTenure();
        if (environment == "Production") page.AllowAnonymous();

        (await Should.ThrowAsync<OptionsValidationException>(() => guarded.StartAsync()))
            .Message.ShouldContain("Call builder.Services.AddAuthorization()");

        await open.StartAsync();
        using HttpClient http = new();
        (await http.GetStringAsync(new Uri($"{open.Urls.Single()}/tenure/api/state"))).ShouldContain("report");
        await open.StopAsync();

        WebApplication Build()
        {
            WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = environment });
            builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
            builder.Services.AddRouting();
            AddJob(builder);
            return builder.Build();
        }
    }

    [Fact]
    public async Task The_policy_of_a_group_and_the_fallback_policy_count()
    {
        await using Replica grouped = await Replica.StartAsync(AddJob, app => app.MapGroup("/tenure").RequireAuthorization().MapTenure(""));
        await using Replica fallback = await Replica.StartAsync(
            builder =>
            {
                AddJob(builder);
                builder.Services.AddAuthorizationBuilder().AddFallbackPolicy("all", policy => policy.RequireRole("operator"));
            },
            app => app.MapTenure());

        await ShouldRefuseAsync(grouped, role: null);
        await ShouldRefuseAsync(fallback, "customer");
    }

    [Fact]
    public async Task A_policy_that_the_framework_may_ignore_does_not_count()
    {
        AuthorizationPolicy policy = new AuthorizationPolicyBuilder().RequireRole("operator").Build();

        (await Should.ThrowAsync<OptionsValidationException>(() => Replica.StartAsync(AddJob, app => app.MapTenure().WithMetadata(policy))))
            .Message.ShouldContain("RequireAuthorization");
    }

    [Fact]
    public async Task Anonymous_access_must_be_allowed_on_the_dashboard_itself()
    {
        (await Should.ThrowAsync<OptionsValidationException>(
                () => Replica.StartAsync(AddJob, app => app.MapGroup("").AllowAnonymous().MapTenure().RequireAuthorization())))
            .Message.ShouldContain("overrides every authorization policy");

        await using Replica replica = await Replica.StartAsync(AddJob, app => app.MapTenure().AllowAnonymous());
        replica.Role = null;
        (await StatusAsync(replica, "")).ShouldBe(HttpStatusCode.OK);
        replica.Log.ShouldHaveSingleItem().ShouldContain("allows anonymous users");
    }

    [Fact]
    public async Task A_page_that_shows_messages_without_a_policy_of_its_own_is_a_warning()
    {
        await using Replica replica = await Replica.StartAsync(
            builder =>
            {
                AddJob(builder);
                builder.Services.AddAuthorizationBuilder()
                    .AddFallbackPolicy("all", policy => policy.RequireAuthenticatedUser())
                    .AddPolicy("staff", policy => policy.RequireRole("operator"));
            },
            app =>
            {
                app.MapTenure("/default", page => page.ReadOnly = true).RequireAuthorization();
                app.MapTenure("/scheme").RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = "Cookies" });
                app.MapTenure("/fallback");
                app.MapTenure("/hidden", page => page.HideOutputAndMessages = true).RequireAuthorization();
                app.MapTenure("/named").RequireAuthorization("staff");
                app.MapTenure("/role").RequireAuthorization(new AuthorizeAttribute { Roles = "operator" });
                app.MapGroup("/group").RequireAuthorization("staff").MapTenure().RequireAuthorization();
            });

        replica.Log.Select(line => line.Split('\'')[1]).ShouldBe(["/default", "/scheme", "/fallback"], ignoreOrder: true);
        replica.Log.ShouldAllBe(line => line.Contains("HideOutputAndMessages"));
    }

    [Fact]
    public async Task Operators_act_and_other_users_only_read()
    {
        await using Replica replica = await Replica.StartAsync(AddJob, app =>
        {
            app.MapTenure("/tenure").RequireAuthorization(policy => policy.RequireRole("operator"));
            app.MapTenure("/status", page =>
            {
                page.ReadOnly = true;
                page.HideOutputAndMessages = true;
            }).RequireAuthorization(policy => policy.RequireRole("support"));
        });
        replica.Log.ShouldBeEmpty();

        await ShouldRefuseAsync(replica, "customer");
        (await replica.PostAsync("../../status/api/jobs/resume", Report)).ShouldBe("302");
        replica.Role = "support";

        (await replica.GetAsync("../../status/api/state")).GetProperty("isReadOnly").GetBoolean().ShouldBeTrue();
        (await replica.PostAsync("../../status/api/jobs/resume", Report)).ShouldBe("403 This dashboard is read-only.");
        (await replica.PostAsync("../../status/api/failed-ticks/run-again", new { failedUntil = 0 })).ShouldStartWith("403 ");
        (await replica.Jobs.GetJob("report").GetStatusAsync())!.IsPaused.ShouldBeTrue();
    }

    [Fact]
    public async Task Another_site_can_neither_act_nor_frame_the_page()
    {
        await using Replica replica = await Replica.StartAsync(AddJob);
        (string, string)[] foreign =
        [
            ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Site", "same-site"),
            ("Origin", "http://other.example"), ("Origin", "http://127.0.0.1:1"), ("Origin", "null"),
        ];

        foreach (var header in foreign) (await replica.PostAsync("jobs/pause", Report, header)).ShouldStartWith("403 ");
        (await replica.PostAsync("jobs/pause", new StringContent("""{"name":"report"}"""))).ShouldStartWith("415 ");
        (await StatusAsync(replica, "/api/jobs/pause?name=report")).ShouldBe(HttpStatusCode.MethodNotAllowed);
        replica.Log.ShouldBeEmpty();

        (await replica.PostAsync("jobs/pause", Report, ("Origin", replica.App.Urls.Single()))).ShouldBe("204");
        using HttpResponseMessage page = await replica.Http.GetAsync(new Uri(replica.Url));
        page.Headers.GetValues("Content-Security-Policy").Single().ShouldMatch("^default-src 'none';.*frame-ancestors 'none'$");
    }

    [Fact]
    public async Task The_applications_CORS_policy_lets_no_other_site_read()
    {
        await using Replica replica = await Replica.StartAsync(
            builder =>
            {
                AddJob(builder);
                builder.Services.AddCors();
            },
            app =>
            {
                app.UseCors(cors => cors.SetIsOriginAllowed(_ => true).AllowCredentials());
                app.MapTenure().RequireAuthorization();
            });

        // A link on another site has no origin, and that site cannot read the response.
        replica.Http.DefaultRequestHeaders.Add("Sec-Fetch-Site", "cross-site");
        (await StatusAsync(replica, "/api/state")).ShouldBe(HttpStatusCode.OK);

        replica.Http.DefaultRequestHeaders.Add("Origin", "http://other.example");
        (await StatusAsync(replica, "/api/state")).ShouldBe(HttpStatusCode.Forbidden);
        (await StatusAsync(replica, "/api/job?name=report")).ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task The_applications_output_cache_keeps_no_response()
    {
        await using Replica replica = await Replica.StartAsync(
            builder =>
            {
                AddJob(builder);
                builder.Services.AddOutputCache(cache => cache.AddBasePolicy(all => all.Expire(TimeSpan.FromHours(1))));
            },
            app =>
            {
                app.UseOutputCache();
                app.MapTenure().AllowAnonymous();
            });
        replica.Role = null;
        await replica.GetAsync("job?name=report");

        (await replica.PostAsync("jobs/pause", Report)).ShouldBe("204");

        (await replica.GetAsync("job?name=report")).GetProperty("job").GetProperty("isPaused").GetBoolean().ShouldBeTrue();
    }

    private static void AddJob(WebApplicationBuilder builder) =>
        builder.Services.AddJobs("shop").UseInMemory().Add("report", Schedule.Never, Replica.Succeed);

    private static async Task ShouldRefuseAsync(Replica replica, string? role)
    {
        (await replica.PostAsync("jobs/pause", Report)).ShouldBe("204");
        replica.Role = role;
        (await replica.PostAsync("jobs/resume", Report)).ShouldBe("302");
        foreach (string path in (string[])["", "/api/state", "/api/job?name=report"])
            (await StatusAsync(replica, path)).ShouldBe(HttpStatusCode.Redirect);
    }

    private static async Task<HttpStatusCode> StatusAsync(Replica replica, string path)
    {
        using HttpResponseMessage response = await replica.Http.GetAsync(new Uri(replica.Url + path));
        return response.StatusCode;
    }
}
