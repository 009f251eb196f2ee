using System.Threading.Channels;
using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Watches;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Services;
using Tenure.Wire.Grpc;
using UnionCase = Tenure.Wire.Protos.WatchRequest.RequestUnionOneofCase;
using WatchRequest = Tenure.Wire.Protos.WatchRequest;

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
    PeriodicTimer progressTimer)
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
        Task<Incoming<WatchRequest>> request = requests.ReadAsync(ended).AsTask();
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
                if (incoming.Message is { } message) await SendAsync(await HandleAsync(stream, message, ended), ended);
                // A client that has sent all its requests still receives responses until it cancels the call.
                request = incoming.Message is null ? NeverAsync(ended) : requests.ReadAsync(ended).AsTask();
            }

            if (woken.IsCompleted)
            {
                await woken;
                await SendAsync(stream.ProcessWoken(), ended);
                woken = news.ReadAsync(ended).AsTask();
            }

            if (progress.IsCompleted)
            {
                await progress;
                await SendAsync(stream.ReportProgress(), ended);
                progress = progressTimer.WaitForNextTickAsync(ended).AsTask();
            }
        }
    }

    private static async Task<Incoming<WatchRequest>> NeverAsync(CancellationToken ended)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, ended);
        return Incoming<WatchRequest>.End;
    }

    private async ValueTask<IEnumerable<WatchResult>> HandleAsync(WatchStream stream, WatchRequest request, CancellationToken ended) =>
        request.RequestUnionCase switch
        {
            UnionCase.CreateRequest => await CreateAsync(stream, WatchMessages.ToRequest(request.CreateRequest), ended),
            UnionCase.CancelRequest => stream.Cancel(request.CancelRequest.WatchId),
            UnionCase.ProgressRequest => stream.RespondWithProgress(),
            // etcd ignores unknown requests.
            _ => [],
        };

    /// <summary>The stream checks the caller by this member's own rules, so these must be recent first.</summary>
    private async ValueTask<IEnumerable<WatchResult>> CreateAsync(
        WatchStream stream, Node.Watches.WatchRequest request, CancellationToken ended)
    {
        await node.ReadLocalAsync(request.Range, ended);
        return stream.Create(request);
    }

    /// <summary>
    /// Sends responses. Each is created only after the previous one was written, so a slow client causes little work.
    /// </summary>
    private async ValueTask SendAsync(IEnumerable<WatchResult> results, CancellationToken ended)
    {
        await responses.BeginSeriesAsync(0, ended);
        foreach (WatchResult result in results)
            foreach (IMessage message in await WatchMessages.ToMessagesAsync(result, headers, ended))
                await responses.WriteAsync(message, ended);
        responses.EndSeries();
    }
}
