using System.Text.Json;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

/// <summary>A stream of NATS JetStream in which each message's sequence is its number. Only the relay may publish to it.</summary>
sealed class OrderStream(INatsJSContext jetStream, string name = "orders") : IDestination
{
    const int NoMessageFound = 10037;

    public async Task CreateAsync() =>
        await jetStream.CreateStreamAsync(new StreamConfig(name, subjects: [name]) { MaxAge = TimeSpan.FromDays(30) });

    public async Task<Position> ReadPositionAsync(CancellationToken token)
    {
        INatsJSStream stream = await jetStream.GetStreamAsync(name, cancellationToken: token);
        long number = (long)stream.Info.State.LastSeq;
        if (number == 0) return new Position(0, Id: null);
        Envelope? last = await ReadAsync(stream, number, token);
        return new Position(number, last?.Id, IsRemoved: last is null);
    }

    public async Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
    {
        List<NatsJSPublishConcurrentFuture> acknowledgements = [];
        try
        {
            // Without the chain of ids, the batch would continue behind a foreign message that took one of its numbers.
            // The chain begins anew in each batch, because a restarted server can forget the last id.
            string? previousId = null;
            foreach (Envelope message in batch)
            {
                NatsJSPubOpts options = new()
                {
                    ExpectedLastSequence = (ulong)message.Number - 1,
                    ExpectedLastMsgId = previousId,
                    MsgId = $"{message.Number}:{message.Id}",
                };
                byte[] data = JsonSerializer.SerializeToUtf8Bytes(message);
                acknowledgements.Add(await jetStream.PublishConcurrentAsync(name, data, opts: options, cancellationToken: token));
                previousId = options.MsgId;
            }

            // A duplicate is no error: another leader has stored the same message under the same number.
            foreach ((Envelope message, NatsJSPublishConcurrentFuture acknowledgement) in batch.Zip(acknowledgements))
            {
                // A cluster can also report a duplicate of a message that it has not stored.
                PubAckResponse response = await acknowledgement.GetResponseAsync(token);
                if (response.Error is null && (long)response.Seq == message.Number) continue;
                string reason = response.Error?.Description ?? $"it was acknowledged as {response.Seq}";
                throw new InvalidOperationException($"The stream refused message {message.Number}: {reason}.");
            }
        }
        finally
        {
            foreach (NatsJSPublishConcurrentFuture acknowledgement in acknowledgements) await acknowledgement.DisposeAsync();
        }
    }

    /// <summary>Reads the next batch, with null for each message that a limit or a purge has removed.</summary>
    public async Task<Envelope?[]> ReadAfterAsync(long number, CancellationToken token)
    {
        INatsJSStream stream = await jetStream.GetStreamAsync(name, cancellationToken: token);
        int count = (int)Math.Clamp((long)stream.Info.State.LastSeq - number, 0, Outbox.BatchSize);
        return await Task.WhenAll(Enumerable.Range(1, count).Select(offset => ReadAsync(stream, number + offset, token)));
    }

    static async Task<Envelope?> ReadAsync(INatsJSStream stream, long number, CancellationToken token)
    {
        // This matches no row and follows no message, so both the relay and the inbox stop at it.
        Envelope foreign = new(number, Guid.Empty, PreviousId: null, Body: "");
        try
        {
            StreamMsgGetResponse response = await stream.GetAsync(new StreamMsgGetRequest { Seq = (ulong)number }, token);
            Envelope? message = JsonSerializer.Deserialize<Envelope>(response.Message.Data.Span);
            return message?.Number == number ? message : foreign;
        }
        catch (JsonException)
        {
            return foreign;
        }
        catch (NatsJSApiException exception) when (exception.Error.ErrCode == NoMessageFound)
        {
            return null;
        }
    }
}
