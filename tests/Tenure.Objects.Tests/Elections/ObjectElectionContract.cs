using Tenure.Contract;

namespace Tenure.Objects.Tests;

/// <summary>The election contract on an object store, with the default retries of the store's client.</summary>
public abstract class ObjectElectionContract<TServer>(TServer shared) : RecordElectionContract, IClassFixture<TServer>
    where TServer : ObjectServer
{
    protected override int Losses => TestRun.Choose(10, base.Losses);

    protected override int ManyElections => TestRun.Choose(10, base.ManyElections);

    protected override IReadOnlyList<string> ClientActivitySources =>
        [.. base.ClientActivitySources, "Azure.Core.Http", "Azure.Storage.Blobs.BlobBaseClient"];

    protected override Task<IRemoteCoordinator> SharedAsync() => Coordinator.StartAsync(shared);

    protected override Task<IRemoteCoordinator> StartAsync() => SharedAsync();

    private sealed class Coordinator(ObjectServer server) : RemoteRecordCoordinator
    {
        public override int Port => server.Port;

        public static async Task<IRemoteCoordinator> StartAsync(ObjectServer server)
        {
            await server.BucketAsync();
            return new Coordinator(server);
        }

        public override Task PauseAsync() => Task.Run(() => server.Send(Signal.Stop));

        public override Task ResumeAsync() => Task.Run(() => server.Send(Signal.Continue));

        public override Task RestartAsync() => server.RestartAsync();

        /// <summary>Leaves the server running for the next test, because a new one takes seconds to start.</summary>
        public override async ValueTask DisposeAsync()
        {
            await ResumeAsync();
            await base.DisposeAsync();
        }

        protected override LeaderElection CreateCandidate(
            string election, LeaderElectionOptions options, TimeProvider time, int port) =>
            server.Connect(port).CreateCandidate(election, options, time);
    }
}

[Trait("Category", "Long")]
public sealed class AzureBlobsElectionContractTests(Azurite server) : ObjectElectionContract<Azurite>(server);

public sealed class S3ElectionContractTests(Minio server) : ObjectElectionContract<Minio>(server);
