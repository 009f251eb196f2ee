using System.Text;
using Tenure.Contract;

namespace Tenure.Objects.Tests;

/// <summary>What can happen between a fenced object and a real store.</summary>
public abstract class ObjectStoreTests(ObjectServer server)
{
    private readonly string _scope = $"work-{Guid.NewGuid():n}";

    [SkippableFact]
    public async Task A_write_whose_response_was_lost_has_succeeded_although_the_next_leader_has_begun()
    {
        FencedObject direct = await ProvisionAsync();
        using Relay relay = new(server.Port);
        FencedObject relayed = new(server.Connect(relay.Port).Open(_scope));
        await relayed.WriteAsync("first"u8.ToArray(), Token(1));

        relay.HoldAnswers();
        Task writing = relayed.WriteAsync("second"u8.ToArray(), Token(1));
        await Eventually.IsTrueAsync("the write has arrived", async _ => await ReadAsync(direct) == "second");
        await direct.RaiseAsync(Token(2));
        relay.Break();

        await writing; // The client has sent the request again, and the store has refused it.
        (await ReadAsync(direct)).ShouldBe("second");
        await Should.ThrowAsync<FenceRefusedException>(relayed.WriteAsync("third"u8.ToArray(), Token(1)));
    }

    [SkippableFact]
    public async Task Replicas_may_provision_at_the_same_time()
    {
        await server.BucketAsync();

        FencedObject[] fenced = await Task.WhenAll(ProvisionAsync(), ProvisionAsync(), ProvisionAsync());

        (await fenced[0].GetStatusAsync()).ShouldBe(new FenceStatus(_scope, Highest: null));
    }

    [SkippableFact]
    public async Task Of_writes_to_the_same_version_the_store_accepts_one()
    {
        IVersionedObject stored = (await server.BucketAsync()).Open(_scope);
        string? version = null;
        for (int round = 0; round < TestRun.Choose(3, 20); round++)
        {
            string?[] answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(
                writer => stored.TryWriteAsync(Encoding.UTF8.GetBytes($"{round} {writer}"), version, default)));

            version = answers.Where(answer => answer is not null).ShouldHaveSingleItem();
            (await stored.ReadAsync(default))!.Version.ShouldBe(version);
        }
    }

    [SkippableFact]
    public async Task Writers_of_one_leader_that_write_at_the_same_time_all_succeed()
    {
        FencedObject fenced = await ProvisionAsync();
        FencedObject other = new((await server.BucketAsync()).Open(_scope));

        await Task.WhenAll(Enumerable.Range(0, 10).Select(
            write => (write % 2 == 0 ? fenced : other).WriteAsync(Encoding.UTF8.GetBytes($"{write}"), Token(1))));

        int.Parse((await ReadAsync(fenced))!).ShouldBeInRange(0, 9);
    }

    [SkippableFact]
    public async Task A_leader_that_writes_without_a_pause_cannot_keep_the_next_one_out()
    {
        FencedObject former = await ProvisionAsync();
        FencedObject next = new((await server.BucketAsync()).Open(_scope));
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task writing = Task.Run(async () =>
        {
            while (true)
            {
                await former.WriteAsync("former"u8.ToArray(), Token(1));
                begun.TrySetResult();
            }
        });
        await begun.Task;

        await next.RaiseAsync(Token(2));

        (await Should.ThrowAsync<FenceRefusedException>(writing)).Highest.ShouldBe(Token(2));
    }

    [SkippableFact]
    public async Task The_clean_up_deletes_what_a_refused_writer_has_uploaded_and_nothing_else()
    {
        await ProvisionAsync(LargeContents.NameOf(_scope));
        IBucket bucket = await server.BucketAsync();
        LargeContents contents = new(bucket, _scope);
        await contents.WriteAsync("first", Token(1));
        string late = await contents.UploadAsync("late", Token(1));
        await contents.RaiseAsync(Token(2));
        string early = await contents.UploadAsync("early", Token(2));

        await contents.CleanUpAsync();

        IReadOnlyList<string> left = await bucket.ListAsync($"{_scope}/");
        left.Count.ShouldBe(3);
        left.ShouldContain(early);
        left.ShouldNotContain(late);
        (await contents.ReadAsync()).ShouldBe("first");
        await Should.ThrowAsync<FenceRefusedException>(contents.WriteAsync("later", Token(1)));
    }

    private static async Task<string?> ReadAsync(FencedObject fenced) =>
        await fenced.ReadAsync() is { } content ? Encoding.UTF8.GetString(content) : null;

    private FencingToken Token(long number) => FencingToken.Create(_scope, number, "worker");

    private async Task<FencedObject> ProvisionAsync(string? name = null) =>
        await FencedObject.ProvisionAsync((await server.BucketAsync()).Open(name ?? _scope), _scope);
}
