using Tenure.Contract;

namespace Tenure.Objects.Tests;

/// <summary>What the contract leaves open: keys, errors and the connections of the store's client.</summary>
public abstract class ObjectElectionTests(ObjectServer server)
{
    /// <summary>The keys are a stored format. The digests are those of <c>printf %s NAME | sha256sum</c>.</summary>
    [SkippableTheory]
    [InlineData("Nightly_report-1.a", "tenure/Nightly_report-1.a")]
    [InlineData("a/../b", "tenure/a_.._b!900ea8b7e0d8fe30857c1bb629272e28cfd7f7af61a81f7b6964b271b69dab69")]
    [InlineData("größe.", "tenure/gr__e_!b4095ac17c2bcd6bdb20fbce8c2befefef79398626f1a500dfd5a17f4e945ce3")]
    public async Task An_election_has_one_object_with_a_fixed_key(string election, string key)
    {
        IBucket bucket = await server.BucketAsync();
        using LeaderElection candidate = bucket.CreateCandidate(election);

        await using Leadership leadership = await CampaignAsync(candidate);

        (await bucket.ListAsync(key)).ShouldBe([key]);
    }

    [SkippableFact]
    public async Task An_object_of_another_program_is_not_overwritten()
    {
        IBucket bucket = await server.BucketAsync();
        IVersionedObject foreign = bucket.Open("tenure/foreign");
        string? version = await foreign.TryWriteAsync("a photo"u8.ToArray(), expected: null, default);

        await ShouldFailPermanentlyAsync(bucket, "foreign", "is not the record of an election");

        (await foreign.ReadAsync(default))!.Version.ShouldBe(version);
    }

    [SkippableFact]
    public async Task A_missing_bucket_ends_the_campaign()
    {
        await server.BucketAsync();

        await ShouldFailPermanentlyAsync(Connect("missing", secret: null), "work", "does not exist");
    }

    [SkippableFact]
    public async Task Wrong_credentials_end_the_campaign()
    {
        await server.BucketAsync();

        string message = await ShouldFailPermanentlyAsync(Connect("tests", "c2VjcmV0"), "work", "signature");

        message.ShouldNotContain("c2VjcmV0");
    }

    [SkippableFact]
    public async Task A_connection_that_hangs_is_closed_and_replaced()
    {
        await server.BucketAsync();
        using Relay relay = new(server.Port);
        using LeaderElection observer = server.Connect(relay.Port).CreateCandidate("hangs");
        relay.HoldAnswers();

        LeaderElectionException first = await FailAsync();
        await FailAsync();

        first.IsTransient.ShouldBeTrue();
        first.Message.ShouldContain("no response within 5 s");
        relay.Connections.ShouldBeGreaterThan(1);
        relay.Pass();
        (await observer.GetLeaderAsync()).ShouldBeNull();

        Task<LeaderElectionException> FailAsync() =>
            Should.ThrowAsync<LeaderElectionException>(observer.GetLeaderAsync().AsTask());
    }

    [SkippableFact]
    public async Task Tokens_keep_rising_after_the_object_was_deleted()
    {
        IBucket bucket = await server.BucketAsync();
        using LeaderElection a = bucket.CreateCandidate("deleted"), b = bucket.CreateCandidate("deleted");
        Leadership first = await CampaignAsync(a);
        await first.DisposeAsync();

        await bucket.DeleteAsync("tenure/deleted");

        await using Leadership next = await CampaignAsync(b);
        next.Token.ShouldBeGreaterThan(first.Token);
    }

    /// <param name="secret">Replaces the correct key or password.</param>
    protected abstract IBucket Connect(string bucket, string? secret);

    private static Task<Leadership> CampaignAsync(LeaderElection candidate) =>
        candidate.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

    private static async Task<string> ShouldFailPermanentlyAsync(IBucket bucket, string election, string problem)
    {
        using LeaderElection candidate = bucket.CreateCandidate(election);
        LeaderElectionException error = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        error.IsTransient.ShouldBeFalse();
        error.Message.ShouldContain($"/tenure/{election}'");
        error.Message.ShouldContain(problem);
        error.Message.ShouldNotContain('\n');
        return error.Message;
    }
}

[Collection(nameof(Azurite))]
public sealed class AzureBlobsElectionTests(Azurite server) : ObjectElectionTests(server)
{
    private readonly int _port = server.Port;

    [Theory]
    [InlineData("shop")]
    [InlineData("/shop/")]
    [InlineData("shop//")]
    [InlineData("../")]
    [InlineData("shop\\/")]
    [InlineData("shop/\n")]
    public void A_prefix_that_a_store_could_rewrite_is_refused(string prefix)
    {
        Should.Throw<ArgumentException>(() => new AzureBlobsOptions { Prefix = prefix });
        Should.Throw<ArgumentException>(() => new S3Options { Prefix = prefix });
    }

    protected override IBucket Connect(string bucket, string? secret) => new AzureContainer(_port, bucket, secret);
}

[Collection(nameof(Minio))]
public sealed class S3ElectionTests(Minio server) : ObjectElectionTests(server)
{
    private readonly int _port = server.Port;

    protected override IBucket Connect(string bucket, string? secret) => new S3Bucket(_port, bucket, secret);
}
