using System.Net;
using System.Net.Sockets;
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
        using PortLease port = await PortLease.TakeAsync(ShopService.FaultyPort);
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
        if (release == Released.Version878)
        {
            // It stored no steps, no lists of replicas and no lost ticks.
            await replica.App.StartAsync();
        }
        else
        {
            await StartAndCheckListsAsync(replica, database);
            await CheckStepsAsync(replica, database);
            await CheckLostTicksAsync(replica, database, page["reminders"].Deserialize<DateTimeOffset[]>()!);
        }

        // The page has the runs with their output, and the skipped ticks.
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
        await replica.ActAsync("pause");
        DateTimeOffset paused = DateTimeOffset.UtcNow;
        DateTimeOffset lost = await replica.RunNowAsync(ShopService.Reminders);
        await database.LoseRemindersAsync();
        DateTimeOffset committed = await replica.RunNowAsync(ShopService.Reminders);
        await Eventually.IsTrueAsync("the pause has two ticks", () => DateTimeOffset.UtcNow > paused.AddSeconds(2));
        await replica.ActAsync("resume");
        await Eventually.IsTrueAsync(
            "the history has outgrown the job's record", async _ => (await database.InvoicesAsync()).Count >= 25);
        await replica.ActAsync("pause");
        JsonNode job = await Eventually.HasAsync("the last run has ended", async _ =>
            await replica.JobAsync() is var shown && $"{shown["runs"]![0]!["result"]}" != "Running" ? shown : null);
        JsonNode state = await replica.StateAsync();

        // The page has requested a report, and an entry with an open request would expire.
        await Eventually.IsTrueAsync("the replica has reported", async _ => (await database.ReplicasAsync())[0]!["requestedAt"] is null);
        return new() { ["job"] = job, ["state"] = state, ["reminders"] = new JsonArray(lost, committed) };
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

    /// <summary>A replica takes a list that it cannot read for an empty one, so no error would show a changed format.</summary>
    private static async Task StartAndCheckListsAsync(ShopReplica replica, ShopDatabase database)
    {
        JsonNode report = (await database.ReplicasAsync())[0]!["report"]!;

        // Only the page of 0.1.1212 and earlier versions used this list. A page finds failing jobs in their own records.
        report.AsObject().Remove("failedJobs");
        using TcpListener peer = new(IPAddress.Loopback, ShopService.FaultyPort);
        peer.Start();

        await replica.App.StartAsync();

        // The release holds no lease of the set, so only the list of peers leads to its beacon.
        using Socket connection = await peer.AcceptSocketAsync().WaitAsync(Eventually.Deadline);
        JsonArray rewritten = await Eventually.HasAsync("the replica has joined the list", async _ =>
            await database.ReplicasAsync() is var list && list.ToJsonString().Contains($"\"{replica.Name}\"") ? list : null);
        Values(report).Except(Values(rewritten)).ShouldBeEmpty();
    }

    private static async Task CheckStepsAsync(ShopReplica replica, ShopDatabase database)
    {
        replica.Steps.ShouldBeEmpty("the release has run this version of them");
        await using ShopReplica next = new("next", database, typeof(ShopService), stepVersion: "2");
        await next.App.RunStartupStepsAsync();
        next.Steps.ShouldBe(["prepare", "seed"]);
    }

    /// <summary>The release has listed the first tick as lost, and has noted the commit of the second.</summary>
    private static async Task CheckLostTicksAsync(ShopReplica replica, ShopDatabase database, DateTimeOffset[] ticks)
    {
        ScheduledJob job = replica.App.Services.GetRequiredService<JobSet>().GetJob("reminders", "north");
        (await job.GetStatusAsync())!.LostTicks.ShouldBe([ticks[0]]);

        await database.LoseRemindersAsync();
        await replica.RunNowAsync(ShopService.Reminders);
        await replica.RunAgainAsync(ticks[0], ShopService.Reminders, allowRepeats: true);

        (await job.GetStatusAsync())!.LostTicks.ShouldBe([ticks[1]]);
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
