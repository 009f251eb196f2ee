using System.Text.Json;
using System.Text.Json.Nodes;

namespace Tenure.Hosting.Tests;

/// <summary>This version continues in the database of a release's running service, without a migration.</summary>
/// <remarks>tools/release/keep-release.sh runs this test with TENURE_KEEP. Then the release fills the database.</remarks>
public sealed class StoredServiceTests
{
    public static IEnumerable<object[]> Databases =>
        from commit in (IEnumerable<string>)(Released.Keeping is { } kept ? [kept] : Released.With("service"))
        from kind in ShopDatabase.Kinds
        select new[] { commit, kind };

    [SkippableTheory]
    [MemberData(nameof(Databases))]
    public async Task All_that_a_service_stored_is_read_and_continued(string commit, string kind)
    {
        Released release = new(commit);
        string dump = release[$"service/{kind}.sql"], pageFile = release[$"service/{kind}.page.json"];
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        if (Released.Keeping is not null)
        {
            await using ShopReplica old = new(ShopService.Faulty, database, release.Load(typeof(ShopService)));
            await File.WriteAllTextAsync(pageFile, $"{(await FillAsync(old, database)).ToJsonString()}\n");
            await database.ExportAsync(dump);
            return;
        }

        await database.ImportAsync(dump);
        JsonNode page = JsonNode.Parse(await File.ReadAllTextAsync(pageFile))!;
        await using ShopReplica replica = new("new", database, typeof(ShopService));
        await CheckRecordsAsync(database);
        await replica.App.StartAsync();
        Values(page["job"]!.DeepClone()).Except(Values(await replica.JobAsync())).ShouldBeEmpty();

        DateTimeOffset failed = (DateTimeOffset)page["job"]!["job"]!["failedTicks"]![0]!;
        await replica.RunAgainAsync((await database.InvoicesAsync())[0].Tick);
        await replica.RunAgainAsync(failed);
        await replica.ActAsync("resume");
        await database.HasAllWorkOfAsync(replica.Name);

        (await database.InvoicesAsync()).ShouldContain(invoice => invoice.Tick == failed);
        await database.ShouldBeFencedAsync();
        ShouldHaveFields(await replica.StateAsync(), page["state"]);
    }

    /// <summary>Returns what the release's page shows.</summary>
    private static async Task<JsonObject> FillAsync(ShopReplica replica, ShopDatabase database)
    {
        await replica.ChangeSchemaAsync(context => context.Database.EnsureCreatedAsync());
        await replica.App.StartAsync();
        await database.HasAllWorkOfAsync(replica.Name);
        await Eventually.IsTrueAsync(
            "the history has outgrown the job's record", async _ => (await database.InvoicesAsync()).Count >= 25);
        await replica.ActAsync("pause");
        JsonNode job = await Eventually.HasAsync("the last run has ended", async _ =>
            await replica.JobAsync() is var shown && $"{shown["runs"]![0]!["result"]}" != "Running" ? shown : null);
        return new() { ["job"] = job, ["state"] = await replica.StateAsync() };
    }

    /// <summary>Reads the catalog, the alias and the names before a new replica can write them anew.</summary>
    private static async Task CheckRecordsAsync(ShopDatabase database)
    {
        using LeaderElection election = database.OpenElection("shop"), tenants = database.OpenElection("tenants");
        JobSet shop = new(election);
        (await shop.ListJobsAsync()).Select(job => job.Name).ShouldBe(["invoices", "reminders:north"]);
        IReadOnlyList<JobRun> history = await shop.GetJob("invoices").GetHistoryAsync();
        history.Count.ShouldBeGreaterThan(25);
        history.ShouldAllBe(run => run.Tick.Job == "billing");
        history.ShouldContain(run => run.ErrorMessage == ShopService.Failure);

        // PostgreSQL knows that the owner's lease has expired. On a record, only a member that watches it can tell.
        NamesSnapshot names = await new PartitionGroup(tenants).GetNamesAsync();
        names.Names.Single(name => name.Name == "west").State
            .ShouldBe(database.IsPostgres ? NameState.Unowned : NameState.Failing);
    }

    /// <summary>Each value with its path. A later version may have further ones.</summary>
    private static IEnumerable<string> Values(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => Values(field.Value)),
        JsonArray items => items.SelectMany(Values),
        null => [],
        _ => [$"{node.GetPath()} = {node.ToJsonString()}"],
    };

    /// <summary>The values depend on the moment, but each field keeps its name and its type.</summary>
    private static void ShouldHaveFields(JsonNode? found, JsonNode? released)
    {
        if (found is null || released is null) return;
        TypeOf(found).ShouldBe(TypeOf(released), released.GetPath());
        if (released is JsonArray items)
            foreach ((JsonNode? now, JsonNode? then) in found.AsArray().Zip(items)) ShouldHaveFields(now, then);
        foreach ((string field, JsonNode? value) in released as JsonObject ?? [])
        {
            found.AsObject().ContainsKey(field).ShouldBeTrue($"{released.GetPath()}.{field}");
            ShouldHaveFields(found[field], value);
        }

        static JsonValueKind TypeOf(JsonNode node) =>
            node.GetValueKind() == JsonValueKind.False ? JsonValueKind.True : node.GetValueKind();
    }
}
