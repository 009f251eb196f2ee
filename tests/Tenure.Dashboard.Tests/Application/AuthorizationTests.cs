using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Who may use the dashboard of an application.</summary>
public sealed class AuthorizationTests
{
    private static readonly object Report = new { name = "report" };

    private static readonly Dictionary<string, Action<WebApplication>> Unchosen = new()
    {
        ["the fallback policy"] = app => app.MapTenure(),
        ["the default policy"] = app => app.MapTenure().RequireAuthorization(),
        ["an attribute"] = app => app.MapTenure().WithMetadata(new AuthorizeAttribute()),
        ["only a scheme"] = app => app.MapTenure().RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = "Cookies" }),
        ["a group's policy"] = app => app.MapGroup("/api").RequireAuthorization("staff").MapTenure().RequireAuthorization(),
        ["an anonymous group"] = app => app.MapGroup("").AllowAnonymous().MapTenure(),
        ["a read-only page"] = app => app.MapTenure("/status", page => page.ReadOnly = page.HideOutputAndMessages = true),
        ["a policy that the framework may ignore"] = app =>
            app.MapTenure().WithMetadata(new AuthorizationPolicyBuilder().RequireRole("operator").Build()),
    };

    public static TheoryData<string> UnchosenNames => [.. Unchosen.Keys];

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => new ManualPage("docs/library/dashboard.md").ShouldHaveItsCodeInThisFile();

    [Theory]
    [MemberData(nameof(UnchosenNames))]
    public async Task A_page_without_a_policy_of_its_own_is_refused_before_the_first_startup_step(string name)
    {
        bool hasRun = false;

        OptionsValidationException refusal = await Should.ThrowAsync<OptionsValidationException>(() => Replica.StartAsync(
            builder =>
            {
                builder.Services.AddAuthorizationBuilder().AddFallbackPolicy("all", policy => policy.RequireAuthenticatedUser());
                builder.Services.AddShop().AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed)
                    .RunAtStartup<IServiceProvider>("migrate", (_, _) => Task.FromResult(hasRun = true));
            },
            Unchosen[name]));

        refusal.Message.ShouldMatch("needs an authorization policy of its own .*RequireAuthorization.*AllowAnonymous");
        hasRun.ShouldBeFalse();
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
    public async Task The_pages_own_policy_applies_even_in_an_anonymous_group(string environment)
    {
        await using Replica replica = await Replica.StartAsync(
            AddJob,
            app => app.MapGroup("").AllowAnonymous().MapTenure().RequireAuthorization(new AuthorizeAttribute { Roles = "operator" }),
            environment: environment);
        replica.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");

        await ShouldRefuseAsync(replica, "customer");
    }

    [Fact]
    public async Task A_groups_policy_applies_beside_the_pages_own()
    {
        await using Replica replica = await Replica.StartAsync(
            AddJob, app => app.MapGroup("").RequireAuthorization(group => group.RequireRole("operator")).MapTenure()
                .RequireAuthorization(page => page.RequireAuthenticatedUser()));

        await ShouldRefuseAsync(replica, "customer");
    }

    [Theory]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task A_page_that_allows_anonymous_users_serves_everybody(string environment)
    {
        await using Replica replica = await Replica.StartAsync(AddJob, app => app.MapTenure().AllowAnonymous(), environment: environment);
        replica.Role = null;
        replica.Http.DefaultRequestHeaders.Host = "shop.internal";

        (await StatusAsync(replica, "")).ShouldBe(HttpStatusCode.OK);
        replica.Log.ShouldBeEmpty();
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
                app.MapTenure().RequireAuthorization("staff");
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
        builder.Services.AddShop().AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed);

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
