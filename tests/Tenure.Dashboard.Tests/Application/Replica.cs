using System.Collections.Concurrent;
using System.Net;
using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>An application on Kestrel, behind the path base <c>/shop</c>, and a client of its dashboard's API.</summary>
internal sealed class Replica : IAsyncDisposable
{
    private Replica(Action<WebApplicationBuilder> add, string name, string environment)
    {
        WebApplicationBuilder builder =
            WebApplication.CreateEmptyBuilder(new() { ApplicationName = "Shop", EnvironmentName = environment });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<ILoggerProvider>(_ => new DashboardLog(this));
        builder.Services.AddRouting().AddAuthentication().AddCookie();
        builder.Services.AddAuthorizationBuilder().AddPolicy("staff", policy => policy.RequireAuthenticatedUser());
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.KebabCaseUpper);
        builder.Services.ConfigureAll<LeaderElectionOptions>(options =>
        {
            options.CandidateId = name;
            options.LeaseDuration = Eventually.Deadline;
        });
        add(builder);
        App = builder.Build();
        App.UsePathBase("/shop").UseRouting().Use((http, next) =>
        {
            if (Role is not null) http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, "ada"), new(ClaimTypes.Role, Role)], "test"));
            return next(http);
        }).UseAuthorization();
    }

    public WebApplication App { get; }

    /// <summary>A stand-in for a login: the role of the user "ada", who sends all requests; null if she is logged out.</summary>
    public string? Role { get; set; } = "operator";

    public ConcurrentQueue<string> Log { get; } = [];

    public bool HasLoggedRefusal { get; private set; }

    public HttpClient Http { get; } = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    public string Url => $"{App.Urls.Single()}/shop/tenure";

    public JobSet Jobs => App.Services.GetRequiredService<JobSet>();

    public static Task Succeed(IServiceProvider services, CancellationToken lost) => Task.CompletedTask;

    public static async Task<Replica> StartAsync(
        Action<WebApplicationBuilder> add, Action<WebApplication>? map = null, string name = "web-1", string environment = "Production")
    {
        Replica replica = new(add, name, environment);
        if (map is null) replica.App.MapTenure().RequireAuthorization(policy => policy.RequireRole("operator"));
        else map(replica.App);
        try
        {
            await replica.App.StartAsync();
            return replica;
        }
        catch
        {
            await replica.DisposeAsync();
            throw;
        }
    }

    public async Task<JsonElement> GetAsync(string path) => JsonElement.Parse(await Http.GetStringAsync(new Uri($"{Url}/api/{path}")));

    /// <summary>Polls as the page does, because a read that a busy machine delays for seconds counts as an outage.</summary>
    public async Task<JsonElement> GetWithoutOutageAsync(string path)
    {
        JsonElement state = default;
        await Eventually.IsTrueAsync("the page has read all jobs", async _ =>
        {
            state = await GetAsync(path);
            return !state.GetRawText().Contains("unreachable", StringComparison.OrdinalIgnoreCase);
        });
        return state;
    }

    /// <summary>Returns the status, and after it the line of a refusal.</summary>
    public async Task<string> PostAsync(string path, object body, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"{Url}/api/{path}");
        request.Content = body as HttpContent ?? JsonContent.Create(body);
        foreach ((string name, string value) in headers) request.Headers.Add(name, value);
        using HttpResponseMessage response = await Http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        return text is "" ? $"{response.StatusCode:D}" : $"{response.StatusCode:D} {JsonElement.Parse(text).GetProperty("detail")}";
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await App.StopAsync();
        await App.DisposeAsync();
    }

    private sealed class DashboardLog(Replica replica) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name?.StartsWith("Dashboard", StringComparison.Ordinal) == true) replica.Log.Enqueue(formatter(state, exception));
            if (eventId.Name == "LateWriteRefused") replica.HasLoggedRefusal = true;
        }

        public void Dispose()
        {
        }
    }
}
