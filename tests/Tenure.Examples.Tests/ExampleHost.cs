using System.Text;
using Tenure.AspNetCore.Tests;

namespace Tenure.Examples.Tests;

/// <summary>What the examples take for granted: a web application in production, and its database.</summary>
public abstract class ExampleHost : IAsyncLifetime
{
    private readonly PortLease _port = PortLease.Take();
    private Action<DbContextOptionsBuilder>? _database;
    private WebApplication? _app;

    protected ExampleHost()
    {
        builder = WebApplication.CreateSlimBuilder(
            [$"--urls={Url}", $"--contentRoot={Folder.FullName}", "--environment=Production", "--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders().AddSimpleConsole().SetMinimumLevel(LogLevel.Error);
        builder.Services.AddSingleton(Outside).AddSingleton<IMailer>(Outside).AddSingleton<IBroker>(Outside);
        builder.Services.ConfigureAll<GroupOptions>(group => group.SettleTime = TimeSpan.Zero);
        RoleAuthentication.AddTo(builder.Services);
    }

    /// <summary>It has the name that the examples use.</summary>
    protected WebApplicationBuilder builder { get; }

    protected TempFolder Folder { get; } = new(inMemory: true);

    protected string Url => $"http://127.0.0.1:{_port.Number}";

    protected string SqliteFile => $"Data Source={Folder["shop.db"]};Pooling=false";

    private protected Outside Outside { get; } = new();

    protected IServiceProvider Services => _app!.Services;

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        if (_app is not null)
        {
            await _app.StopAsync();
            await _app.DisposeAsync();
        }

        _port.Dispose();
        Folder.Dispose();
    }

    /// <summary>Registers <see cref="ShopContext"/> on SQLite, and creates its tables with these rows.</summary>
    protected void AddShopContext(params object[] rows)
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite(SqliteFile));
        CreateShop(options => options.UseSqlite(SqliteFile), rows);
    }

    protected void CreateShop(Action<DbContextOptionsBuilder> database, params object[] rows)
    {
        _database = database;
        using ShopContext shop = OpenShop();
        shop.Database.EnsureCreated();
        shop.AddRange(rows);
        shop.SaveChanges();
    }

    protected void AddSettings(string json) => builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));

    protected Task StartAsync(WebApplication? app = null)
    {
        _app = app ?? builder.Build();
        return _app.StartAsync();
    }

    /// <summary>Requests a job's first run, and fails unless it has this result. A tick that is due may take its place.</summary>
    protected async Task<JobRun> RunAsync(string name, RunResult result = RunResult.Succeeded)
    {
        ScheduledJob job = await JobAsync(name);
        await job.RunNowAsync();
        JobRun run = await Eventually.HasAsync($"'{name}' has run", async token =>
            (await job.GetStatusAsync(token))!.Runs.FirstOrDefault(run => run.Result != RunResult.Running));
        run.Result.ShouldBe(result, run.ErrorMessage);
        return run;
    }

    /// <summary>Returns a job when its record exists.</summary>
    protected async Task<ScheduledJob> JobAsync(string name)
    {
        ScheduledJob job = Services.GetRequiredService<JobSet>().GetJob(name);
        await Eventually.HasAsync($"'{name}' is scheduled", job.GetStatusAsync);
        return job;
    }

    protected Task ShopAsync(string what, Func<ShopContext, bool> condition) => Eventually.IsTrueAsync(what, () =>
    {
        using ShopContext shop = OpenShop();
        return condition(shop);
    });

    /// <summary>Returns the status and the body, such as "200 Healthy".</summary>
    protected async Task<string> RequestAsync(string path, string? role = null, HttpMethod? method = null)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        using HttpRequestMessage request = new(method ?? HttpMethod.Get, Url + path) { Headers = { { "Tenant", "acme" } } };
        if (role is not null) request.Headers.Authorization = new("Bearer", role);
        using HttpResponseMessage response = await client.SendAsync(request);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    protected Task RespondsAsync(string path, string start) => Eventually.IsTrueAsync(
        $"{path} responds with {start}", async _ => (await RequestAsync(path)).StartsWith(start, StringComparison.Ordinal));

    private ShopContext OpenShop()
    {
        DbContextOptionsBuilder<ShopContext> options = new();
        _database!(options);
        return new(options.Options);
    }
}
