using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;

namespace Tenure.Hosting.Tests;

/// <summary>A replica of <see cref="ShopService"/> in any version, which a test operates through its page.</summary>
/// <param name="name">The candidate's name.</param>
/// <param name="database">Holds the elections and the data.</param>
/// <param name="version"><see cref="ShopService"/>, or what <see cref="Released.Load"/> returns for it.</param>
/// <param name="stepVersion">The version of its startup steps.</param>
internal sealed class ShopReplica(string name, ShopDatabase database, Type version, string stepVersion = "1") : IAsyncDisposable
{
    private static readonly HttpClient Client = new(new SocketsHttpHandler { UseProxy = false });

    public string Name { get; } = name;

    public WebApplication App { get; } = (WebApplication)version.GetMethod(nameof(ShopService.Build))!
        .Invoke(null, [name, database.For(name), database.IsPostgres, stepVersion])!;

    /// <summary>The startup steps that this replica has run.</summary>
    public IEnumerable<string> Steps => App.Services.GetRequiredService<List<string>>();

    public async Task ChangeSchemaAsync(Func<DbContext, Task> change)
    {
        await using AsyncServiceScope scope = App.Services.CreateAsyncScope();
        await change(scope.ServiceProvider.GetRequiredService<DbContext>());
    }

    public Task<JsonNode> StateAsync() => GetAsync("state");

    public Task<JsonNode> JobAsync(string job = ShopService.Invoices) => GetAsync($"job?name={job}");

    public async Task ActAsync(
        string verb, DateTimeOffset? tick = null, string job = ShopService.Invoices, bool allowRepeats = false)
    {
        // The previous release refuses a field that it lacks.
        object body = allowRepeats ? new { name = job, tick, allowRepeats } : new { name = job, tick };
        using HttpResponseMessage response = await Client.PostAsJsonAsync(Api($"jobs/{verb}"), body);
        response.IsSuccessStatusCode.ShouldBeTrue(await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns when this replica has run a tick of another one.</summary>
    public async Task RunAgainAsync(DateTimeOffset tick, string job = ShopService.Invoices, bool allowRepeats = false)
    {
        await ActAsync("run-again", tick, job, allowRepeats);
        await Eventually.IsTrueAsync(
            $"'{Name}' has run the tick again", async _ => (await JobAsync(job))["runs"]!.AsArray().Any(IsRerun));

        bool IsRerun(JsonNode? run) =>
            (DateTimeOffset)run!["tick"]! == tick && $"{run["runner"]}" == Name && $"{run["result"]}" == "Succeeded";
    }

    /// <summary>Returns the tick of a requested run when it has succeeded.</summary>
    public async Task<DateTimeOffset> RunNowAsync(string job)
    {
        int before = (await JobAsync(job))["runs"]!.AsArray().Count;
        await ActAsync("run", job: job);
        JsonNode run = await Eventually.HasAsync($"'{Name}' has run '{job}'", async _ =>
            (await JobAsync(job))["runs"]!.AsArray().SkipLast(before).FirstOrDefault(run => $"{run!["result"]}" == "Succeeded"));
        return (DateTimeOffset)run["tick"]!;
    }

    public async ValueTask DisposeAsync()
    {
        await App.StopAsync();
        await App.DisposeAsync();
    }

    private Uri Api(string path) => new($"{App.Urls.Single()}/tenure/api/{path}");

    private async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Client.GetStringAsync(Api(path)))!;
}
