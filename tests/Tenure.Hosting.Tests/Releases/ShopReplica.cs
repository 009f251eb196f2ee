using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;

namespace Tenure.Hosting.Tests;

/// <summary>A replica of <see cref="ShopService"/> in any version, which a test operates through its page.</summary>
/// <param name="name">The candidate's name.</param>
/// <param name="database">Holds the elections and the data.</param>
/// <param name="version"><see cref="ShopService"/>, or what <see cref="Released.Load"/> returns for it.</param>
internal sealed class ShopReplica(string name, ShopDatabase database, Type version) : IAsyncDisposable
{
    private const string Job = "invoices";

    private static readonly HttpClient Client = new(new SocketsHttpHandler { UseProxy = false });

    public string Name { get; } = name;

    public WebApplication App { get; } = (WebApplication)version.GetMethod(nameof(ShopService.Build))!
        .Invoke(null, [name, database.For(name), database.IsPostgres])!;

    public async Task ChangeSchemaAsync(Func<DbContext, Task> change)
    {
        await using AsyncServiceScope scope = App.Services.CreateAsyncScope();
        await change(scope.ServiceProvider.GetRequiredService<DbContext>());
    }

    public Task<JsonNode> StateAsync() => GetAsync("state");

    public Task<JsonNode> JobAsync() => GetAsync($"job?name={Job}");

    public async Task ActAsync(string verb, DateTimeOffset? tick = null)
    {
        using HttpResponseMessage response =
            await Client.PostAsJsonAsync(Api($"jobs/{verb}"), new { name = Job, tick });
        response.IsSuccessStatusCode.ShouldBeTrue(await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns when this replica has run a tick of another one.</summary>
    public async Task RunAgainAsync(DateTimeOffset tick)
    {
        await ActAsync("run-again", tick);
        await Eventually.IsTrueAsync(
            $"'{Name}' has run the tick again", async _ => (await JobAsync())["runs"]!.AsArray().Any(IsRerun));

        bool IsRerun(JsonNode? run) =>
            (DateTimeOffset)run!["tick"]! == tick && $"{run["runner"]}" == Name && $"{run["result"]}" == "Succeeded";
    }

    public async ValueTask DisposeAsync()
    {
        await App.StopAsync();
        await App.DisposeAsync();
    }

    private Uri Api(string path) => new($"{App.Urls.Single()}/tenure/api/{path}");

    private async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Client.GetStringAsync(Api(path)))!;
}
