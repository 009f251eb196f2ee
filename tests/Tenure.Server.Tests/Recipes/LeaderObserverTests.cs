using System.Threading.Channels;
using Tenure.Server.Grpc;
using Tenure.Server.Recipes;
using Tenure.Server.Services;
using Tenure.Server.Tests.Client;
using Tenure.Store;
using LeaderResponse = Tenure.Wire.Protos.LeaderResponse;

namespace Tenure.Server.Tests.Recipes;

/// <summary>The observer is held in its first response, so it finds all later changes at once, as at a follower that lagged.</summary>
public sealed class LeaderObserverTests
{
    [Fact]
    public Task Each_value_is_sent_with_its_own_revision() => ShouldObserveAsync(
        [Put("e/a", "a2"), Put("other", "x"), Put("e/a", "a3"), Put("e/a", "a3")],
        ["a2 at 3", "a3 at 5", "a3 at 6"]);

    [Fact]
    public Task Each_leader_is_sent_at_the_revision_at_which_it_took_over_and_no_candidate_that_only_waited() => ShouldObserveAsync(
        [Put("e/w", "w"), Put("e/b", "b1"), Delete("e/w"), Delete("e/a"), Put("e/b", "b2"), Delete("e/b"), Put("e/a", "a2"), Delete("e/a")],
        ["b1 at 6", "b2 at 7", "a2 at 9"]);

    [Fact]
    public Task An_observer_that_a_compaction_overtakes_continues_at_the_compact_revision() => ShouldObserveAsync(
        [Put("e/a", "a2"), Put("e/a", "a3"), Put("other", "x"), Put("e/a", "a4"), new CompactCommand(new Revision(5))],
        ["a3 at 5", "a4 at 6"]);

    [Fact]
    public Task A_compaction_repeats_no_value() => ShouldObserveAsync(
        [Put("other", "x"), Put("other", "x"), new CompactCommand(new Revision(4)), Put("e/a", "a2")],
        ["a2 at 5"]);

    private static async Task ShouldObserveAsync(Command[] commands, string[] expected)
    {
        SharedStore store = new();
        StandInMember member = new(store);
        HeldClient client = new();
        using CancellationTokenSource end = new();
        store.Apply(Put("e/a", "a1"));
        LeaderObserver observer = new(member, Contest.Named(Bytes.Utf8("e")), new ResponseHeaders(member), client);
        Task observing = observer.RunAsync(end.Token).AsTask();
        (await client.NextAsync()).ShouldBe("a1 at 2");

        foreach (Command command in commands) store.Apply(command);
        client.Released.SetResult();

        foreach (string response in expected) (await client.NextAsync()).ShouldBe(response);
        await end.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(observing.WaitAsync(TestDeadline.Length));
    }

    private static PutCommand Put(string key, string value) => new(Bytes.Utf8(key), Bytes.Utf8(value));

    private static DeleteRangeCommand Delete(string key) => new(KeyRange.Single(Bytes.Utf8(key)));

    private sealed class HeldClient : ResponseStream<LeaderResponse>
    {
        private readonly Channel<string> _received = Channel.CreateUnbounded<string>();

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> NextAsync() => _received.Reader.ReadAsync().AsTask().WaitAsync(TestDeadline.Length);

        public override ValueTask WriteAsync(LeaderResponse message, CancellationToken cancellationToken)
        {
            _received.Writer.TryWrite($"{message.Kv.Value.ToStringUtf8()} at {message.Header.Revision}");
            return new(Released.Task);
        }
    }
}
