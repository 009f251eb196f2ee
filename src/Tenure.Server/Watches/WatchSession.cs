using System.Threading.Channels;
using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Watches;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Responses;
using Tenure.Server.Services;
using Tenure.Wire.Grpc;
using UnionCase = Tenure.Wire.Protos.WatchRequest.RequestUnionOneofCase;
using WatchRequest = Tenure.Wire.Protos.WatchRequest;
using WatchResponse = Tenure.Wire.Protos.WatchResponse;

namespace Tenure.Server.Watches;

/// <summary>
/// One Watch call. A single loop reads requests, lets the <see cref="WatchStream"/> handle woken watches, and writes
/// all responses. So the order of the responses is the order of the loop, and no data is shared between threads.
/// </summary>
internal sealed class WatchSession(
    IClusterNode node,
    ResponseHeaders headers,
    RequestStream<WatchRequest> requests,
    ResponseStream<IMessage> responses,
    PeriodicTimer progressTimer,
    PipelineLimit limit,
    WatchCounts counts)
{
    public async ValueTask<GrpcStatus> RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // One signal is enough, however many changes there are before the loop checks.
        Channel<bool> news = Channel.CreateBounded<bool>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });
        using WatchStream stream = new(node, () => news.Writer.TryWrite(true));
        try
        {
            return await LoopAsync(stream, news.Reader, ended.Token);
        }
        finally
        {
            // This also ends the waits that the loop has left.
            await ended.CancelAsync();
        }
    }

    private async Task<GrpcStatus> LoopAsync(WatchStream stream, ChannelReader<bool> news, CancellationToken ended)
    {
        await using RequestPipeline<WatchRequest, WatchRequest> prepared = new(requests, PrepareAsync, limit, ended);
        Task<Incoming<WatchRequest>> request = prepared.NextAsync();
        Task<bool> woken = news.ReadAsync(ended).AsTask();
        Task<bool> progress = progressTimer.WaitForNextTickAsync(ended).AsTask();
        while (true)
        {
            requests.KeepWatches(stream.Size);
            await Task.WhenAny(request, woken, progress);
            if (request.IsCompleted)
            {
                Incoming<WatchRequest> incoming = await request;
                if (incoming.Refusal is { } refusal) return refusal;
                if (incoming.Message is { } message) await SendAsync(stream, Handle(stream, message), ended);
                // A client that has sent all its requests still receives responses until it cancels the call.
                request = incoming.Message is null ? NeverAsync(ended) : prepared.NextAsync();
            }

            if (woken.IsCompleted)
            {
                await woken;
                await SendAsync(stream, stream.ProcessWoken(), ended);
                woken = news.ReadAsync(ended).AsTask();
            }

            if (progress.IsCompleted)
            {
                await progress;
                await SendAsync(stream, stream.ReportProgress(), ended);
                progress = progressTimer.WaitForNextTickAsync(ended).AsTask();
            }

            // The responses to a burst of requests share their packets.
            if (request is not { IsCompletedSuccessfully: true, Result.Message: not null }) await responses.FlushAsync(ended);
            responses.EndSeries();
        }
    }

    private static async Task<Incoming<WatchRequest>> NeverAsync(CancellationToken ended)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, ended);
        return Incoming<WatchRequest>.End;
    }

    private static IEnumerable<WatchResult> Handle(WatchStream stream, WatchRequest request) =>
        request.RequestUnionCase switch
        {
            UnionCase.CreateRequest => stream.Create(WatchMessages.ToRequest(request.CreateRequest)),
            UnionCase.CancelRequest => stream.Cancel(request.CancelRequest.WatchId),
            UnionCase.ProgressRequest => stream.RespondWithProgress(),
            // etcd ignores unknown requests.
            _ => [],
        };

    /// <summary>The stream checks the caller by this member's own rules, so these must be recent first.</summary>
    private async ValueTask<WatchRequest> PrepareAsync(WatchRequest request, CancellationToken ended)
    {
        if (request.CreateRequest is { } create) await node.ReadLocalAsync(WatchMessages.RangeOf(create), ended);
        return request;
    }

    /// <summary>
    /// Sends responses. Each is created only after the previous one was written, so a slow client causes little work. The caller
    /// flushes the last ones, and ends the series.
    /// </summary>
    private async ValueTask SendAsync(WatchStream stream, IEnumerable<WatchResult> results, CancellationToken ended)
    {
        Turns turns = Turns.Events;
        await turns;
        await responses.BeginSeriesAsync(0, ended);
        foreach (WatchResult result in results)
        {
            bool isBulk = result is LongReadAhead or WatchChanges { Events: not IReadOnlyCollection<WatchEvent> };
            if (isBulk) turns = Turns.Backlogs;
            if (!turns.IsCompleted)
            {
                // What is already written must not wait for the next turn.
                await responses.FlushAsync(ended);
                await turns;
            }

            ended.ThrowIfCancellationRequested();
            if (result is LongReadAhead) continue;
            if (result is WatchForbidden { Watch: not null } forbidden)
            {
                await ForbiddenWatch.EndAsync(forbidden, stream, responses, headers, ended);
                continue;
            }

            WatchResult counted = counts.Count(result);
            if (counted is WatchChanges changes && ShortWatchResponse.TryCreate(headers.At(changes.Through), changes) is { } whole)
            {
                await responses.BufferAsync(whole, ended);
                continue;
            }

            foreach (IMessage message in await WatchMessages.ToMessagesAsync(counted, headers, ended))
            {
                await responses.BufferAsync(message, ended);
                if (message is WatchResponse { Fragment: true }) await turns;
            }
        }
    }
}
