using System.Threading.Channels;
using Tenure.Records;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Records;

/// <summary>Calls of an adapter that take longer than their timeout, as the first one with a slow credential does.</summary>
public sealed class SlowCredentialTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly SlowRecord _record = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly RecordClient _client;

    public SlowCredentialTests() =>
        _client = new(_record, AttemptTimeouts.Fixed(TimeSpan.FromSeconds(5), _time), ElectionRuntime.Of(_time), _disposed.Token);

    public void Dispose() => _disposed.Dispose();

    [Fact]
    public async Task One_call_continues_until_the_store_responds_to_another()
    {
        Call first = await TimeOutAsync(), second = await TimeOutAsync();
        (first.IsCancelled, second.IsCancelled).ShouldBe((false, true));

        await RespondAsync();

        first.IsCancelled.ShouldBeTrue();
    }

    [Theory]
    [InlineData(false, new[] { 30, 60, 120, 120 })]
    [InlineData(true, new[] { 10, 20, 40, 80, 120, 120 })]
    public async Task A_call_that_hangs_is_replaced_by_one_with_more_time(bool hasResponded, int[] seconds)
    {
        if (hasResponded)
        {
            await RespondAsync();
            (await TimeOutAsync()).IsCancelled.ShouldBeTrue("the leader's next renewal may need its connection");
        }

        Call last = await TimeOutAsync();
        foreach (int grace in seconds)
        {
            Call kept = last;
            for (int waited = 0; waited < grace; waited += 5)
            {
                kept.IsCancelled.ShouldBeFalse();
                await _client.CheckStoreAsync(default); // The default check sends nothing, so it is no response.
                last = await TimeOutAsync();
            }

            kept.IsCancelled.ShouldBeTrue();
        }
    }

    [Fact]
    public async Task The_call_ends_with_its_candidate()
    {
        Call call = await TimeOutAsync();
        call.IsCancelled.ShouldBeFalse();

        await _disposed.CancelAsync();

        call.IsCancelled.ShouldBeTrue();
    }

    [Fact]
    public Task A_late_error_is_reported_in_place_of_a_timeout() => Eventually.IsTrueAsync("the cause is named", async _ =>
    {
        Task read = _client.ReadAsync(default);
        Call call = await _record.NextAsync();
        _time.Advance(TimeSpan.FromSeconds(5));
        var failure = await Should.ThrowAsync<LeaderElectionException>(read);
        call.Response.SetException(new IOException("Log in first"));
        return failure.Message == "'slow': Log in first";
    });

    private async Task<Call> TimeOutAsync()
    {
        Task read = _client.ReadAsync(default);
        Call call = await _record.NextAsync();
        _time.Advance(TimeSpan.FromSeconds(5));
        (await Should.ThrowAsync<LeaderElectionException>(read)).Message.ShouldBe("'slow': no response within 5 s");
        return call;
    }

    private async Task RespondAsync()
    {
        Task read = _client.ReadAsync(default);
        (await _record.NextAsync()).Response.SetResult(null);
        await read;
    }

    private sealed record Call(TaskCompletionSource<VersionedContent?> Response, CancellationToken Token)
    {
        public bool IsCancelled => Token.IsCancellationRequested;
    }

    /// <summary>A stand-in for a store, whose reads the test completes.</summary>
    private sealed class SlowRecord : IVersionedObject
    {
        private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();

        public string Name => "slow";

        public Task<Call> NextAsync() => _calls.Reader.ReadAsync().AsTask().WaitAsync(Eventually.Deadline);

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            Call call = new(new(), cancellationToken);
            _calls.Writer.TryWrite(call);
            return call.Response.Task;
        }

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
