using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Tenure.Dashboard.Tests.Deployment;

/// <summary>A replica as it runs in production: with MariaDB, behind a proxy, and with a login through OpenID Connect.</summary>
internal sealed class DeployedReplica : IAsyncDisposable
{
    public const string CallbackPath = "/signin-oidc";

    private readonly WebApplication _app;
    private volatile bool _hasServedApi;

    private DeployedReplica(string name, MySqlServer database, LoginServer login, TempFolder keys, Action<TenureBuilder> addWork)
    {
        WebApplicationBuilder builder =
            WebApplication.CreateEmptyBuilder(new() { ApplicationName = "Shop", EnvironmentName = "Production" });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<ILoggerProvider>(_ => new DashboardLog(Log));
        builder.Services.AddRouting().AddAuthorization();
        // Each replica must read the cookies that the other has written, also in the middle of a login.
        builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToFileSystem(new(keys.FullName));
        builder.Services
            .AddAuthentication(schemes =>
            {
                schemes.DefaultScheme = CookieAuthenticationDefaults.AuthenticationScheme;
                schemes.DefaultChallengeScheme = OpenIdConnectDefaults.AuthenticationScheme;
            })
            .AddCookie()
            .AddOpenIdConnect(options => Configure(options, login));
        builder.Services.AddSingleton<DbDataSource>(_ => new MySqlDataSource(database.ConnectionString));
        builder.Services.ConfigureAll<LeaderElectionOptions>(options =>
        {
            options.CandidateId = name;
            options.LeaseDuration = Eventually.Deadline;
        });
        addWork(builder.Services.AddTenure("shop"));

        _app = builder.Build();
        _app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        _app.UseRouting().UseAuthentication().UseAuthorization().Use((http, next) =>
        {
            if (http.Request.Path.StartsWithSegments("/tenure/api", StringComparison.Ordinal)) _hasServedApi = true;
            return next(http);
        });
        _app.MapTenure("/tenure").RequireAuthorization(policy => policy.RequireRole("operator"));
    }

    public Uri Address => new(_app.Urls.Single());

    public JobSet Jobs => _app.Services.GetRequiredService<JobSet>();

    /// <summary>What the dashboard has logged.</summary>
    public ConcurrentQueue<string> Log { get; } = [];

    /// <summary>Whether it has accepted a user's cookie for a request of the page.</summary>
    public bool HasServedApi => _hasServedApi;

    public static async Task<DeployedReplica> StartAsync(
        string name, MySqlServer database, LoginServer login, TempFolder keys, Action<TenureBuilder> addWork)
    {
        DeployedReplica replica = new(name, database, login, keys, addWork);
        await replica._app.StartAsync();
        return replica;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static void Configure(OpenIdConnectOptions options, LoginServer login)
    {
        options.Authority = login.Url;
        options.ClientId = LoginServer.ClientId;
        options.ClientSecret = LoginServer.ClientSecret;
        options.CallbackPath = CallbackPath;
        options.ResponseType = "code";
        options.MapInboundClaims = false;
        options.TokenValidationParameters.NameClaimType = "name";
        options.TokenValidationParameters.RoleClaimType = "role";

        // The defaults need HTTPS.
        options.RequireHttpsMetadata = false;
        options.ResponseMode = "query";
        foreach (CookieBuilder cookie in (CookieBuilder[])[options.CorrelationCookie, options.NonceCookie])
        {
            cookie.SameSite = SameSiteMode.Lax;
            cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        }
    }

    private sealed class DashboardLog(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name?.StartsWith("Dashboard", StringComparison.Ordinal) == true) lines.Enqueue(formatter(state, exception));
        }

        public void Dispose()
        {
        }
    }
}
