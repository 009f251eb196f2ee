using System.Text.Json.Nodes;
using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>Records on a real API server, because its limits and its rules for names matter here.</summary>
[Collection(nameof(SharedRealServer))]
public sealed class KubernetesRecordTests(KubernetesRecordTests.SharedRealServer shared) : ElectionRecordContract
{
    protected override bool NotifiesOfDeletions => true;

    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new KubernetesCoordinator(await shared.Server, kubernetes => kubernetes.AttemptTimeout = Deadline);

    protected override async Task<bool> TryDeleteAsync(string name)
    {
        await (await shared.Server).DeleteAsync(LeaseOf(name));
        return true;
    }

    [SkippableFact]
    public async Task Somebody_elses_Lease_is_left_alone()
    {
        ApiServer server = await shared.Server;
        JsonObject theirs = await server.CreateAsync(LeaseOf("taken"), "{}");
        IVersionedObject record = await OpenAsync("taken");

        await Should.ThrowAsync<LeaderElectionException>(record.TryWriteAsync(default, expected: null, default));
        Task write = record.TryWriteAsync(default, (string?)theirs["metadata"]!["resourceVersion"], default);

        (await Should.ThrowAsync<LeaderElectionException>(write)).Message.ShouldContain("is not a record of Tenure");
        JsonNode.DeepEquals(await server.ReadAsync(LeaseOf("taken")), theirs).ShouldBeTrue();
    }

    [SkippableFact]
    public async Task A_write_keeps_the_labels_of_others()
    {
        ApiServer server = await shared.Server;
        IVersionedObject record = await OpenAsync("a");
        await record.TryWriteAsync(default, expected: null, default);
        await server.PatchAsync(LeaseOf("a"), """{ "metadata": { "labels": { "team": "reports" } } }""");

        (await record.TryWriteAsync(default, (await record.ReadAsync(default))!.Version, default)).ShouldNotBeNull();

        ((string?)(await server.ReadAsync(LeaseOf("a")))!["metadata"]!["labels"]!["team"]).ShouldBe("reports");
    }

    [SkippableFact]
    public async Task A_role_needs_the_records_Lease_but_not_the_permission_to_watch()
    {
        ApiServer server = await shared.Server;
        await server.GrantAsync(["get", "update"], LeaseOf("granted"));
        string config = server.WriteKubeConfig($"token: {ApiServer.Candidate}");
        KubernetesCoordinator coordinator =
            new(server, options => (options.KubeConfig, options.AttemptTimeout) = (config, Deadline));
        LeaderElection election = Candidate(coordinator, "a");
        IVersionedObject granted = election.OpenRecord("granted");
        Task changed = granted.WaitForChangeAsync(null, default);
        await granted.ReadAsync(default);

        await (await OpenAsync("granted")).TryWriteAsync(default, expected: null, default);

        await changed.WaitAsync(Deadline);
        var refused = await Should.ThrowAsync<LeaderElectionException>(election.OpenRecord("other").ReadAsync(default));
        refused.Message.ShouldContain($"\"{LeaseOf("other")}\" is forbidden");
        refused.IsTransient.ShouldBeFalse();
    }

    private string LeaseOf(string key) => $"{Election}.tenure-record.{key}";

    /// <summary>One server for all tests, started by the first.</summary>
    public sealed class SharedRealServer : IAsyncLifetime
    {
        private readonly Lazy<Task<ApiServer>> _server = new(RealApiServer.StartAsync);

        public Task<ApiServer> Server => _server.Value;

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
                await (await _server.Value).DisposeAsync();
        }
    }
}
