using System.Net;
using System.Text.Json.Nodes;
using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>Kubernetes stores its objects in `tenure serve` instead of etcd.</summary>
[Collection(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class StorageTests(KubernetesRecordTests.SharedRealServer shared) : ElectionTestBase
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_api_server_on_tenure_lists_watches_and_survives_a_crash_of_both()
    {
        ApiServer server = await shared.Server;
        TimeSpan lease = TimeSpan.FromSeconds(20);
        Leadership first = await CampaignAsync(Candidate(new KubernetesCoordinator(server), "a", lease));
        Task<Leadership> next = CampaignAsync(Candidate(new KubernetesCoordinator(server), "b", lease));

        // The API server answers a list from its memory. First it asks the storage how far its watch has come.
        (HttpStatusCode code, JsonObject leases) =
            await server.AskAsync(HttpMethod.Get, "apis/coordination.k8s.io/v1/namespaces/default/leases");
        code.ShouldBe(HttpStatusCode.OK);
        leases["items"]!.AsArray().Where(item => (string?)item!["metadata"]!["name"] == Election)
            .Select(item => (string?)item!["spec"]!["holderIdentity"]).ShouldBe(["a"]);

        string[] expected = ["ADDED a-lease", "ADDED b-lease", $"ADDED {Election}", "BOOKMARK"];
        (await StreamAsync(server)).Where(expected.Contains).ShouldBe(expected); // Other tests have left Leases too.

        await server.KillAsync();
        await server.ServeAsync();
        await first.DisposeAsync();

        await using Leadership second = await next.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task After_a_restore_with_raised_revisions_no_token_is_issued_again()
    {
        var server = (RealApiServer)await shared.Server;
        await LeadOnceAsync();
        await server.BackUpAsync();
        await LeadOnceAsync();
        FencingToken last = await LeadOnceAsync();

        await server.RestoreAsync();

        (await LeadOnceAsync()).ShouldBeGreaterThan(last);

        async Task<FencingToken> LeadOnceAsync()
        {
            await using Leadership leadership = await CampaignAsync(Candidate(new KubernetesCoordinator(server), "a", Deadline));
            return leadership.Token;
        }
    }

    /// <summary>
    /// A list as clients ask for it since Kubernetes 1.32: as events, up to a bookmark. The newest change is not one of a
    /// Lease. So the API server has to ask the storage whether its watch has seen all Leases.
    /// </summary>
    private static async Task<List<string>> StreamAsync(ApiServer server)
    {
        foreach (string name in new[] { "a-lease", "b-lease" }) await server.CreateAsync(name, "{}");
        await server.AskAsync(HttpMethod.Post, "api/v1/namespaces/default/configmaps", """{ "metadata": { "name": "newest" } }""");

        using CancellationTokenSource deadline = new(Deadline);
        List<string> seen = [];
        const string Question = "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
        await foreach (JsonObject happened in server.WatchAsync(
            $"apis/coordination.k8s.io/v1/namespaces/default/leases?{Question}", deadline.Token))
        {
            JsonNode metadata = happened["object"]!["metadata"]!;
            seen.Add($"{happened["type"]} {metadata["name"]}".TrimEnd());
            if ((string?)metadata["annotations"]?["k8s.io/initial-events-end"] == "true") break;
        }

        return seen;
    }
}
