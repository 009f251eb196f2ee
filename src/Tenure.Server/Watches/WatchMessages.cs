using Google.Protobuf;
using Tenure.Node.Watches;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Server.Services;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using FilterType = Tenure.Wire.Protos.WatchCreateRequest.Types.FilterType;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Watches;

/// <summary>Converts etcd's messages about watches.</summary>
internal static class WatchMessages
{
    private const long NoWatch = -1;

    /// <summary>The bytes before each event in a message.</summary>
    private const int TagLength = 1;

    /// <summary>
    /// The most events in one part, because a short event takes far more memory in a message than in bytes.
    /// </summary>
    private const int MaxPartEvents = 128;

    public static WatchRequest ToRequest(Proto.WatchCreateRequest request) =>
        new(request.WatchId, RangeOf(request), new Revision(request.StartRevision))
        {
            WantsPuts = !request.Filters.Contains(FilterType.Noput),
            WantsDeletions = !request.Filters.Contains(FilterType.Nodelete),
            WantsPrevious = request.PrevKv,
            WantsProgress = request.ProgressNotify,
            TakesParts = request.Fragment,
        };

    /// <summary>
    /// Converts a response into one or more messages. It is divided only if the client has declared that it can join the
    /// parts. This is needed because the previous values of one transaction may be a hundred times as large as a
    /// request.
    /// </summary>
    public static async ValueTask<IEnumerable<IMessage>> ToMessagesAsync(
        WatchResult response, ResponseHeaders headers, CancellationToken cancellationToken)
    {
        if (response is not WatchChanges changes) return [ToMessage(response, headers)];
        IMessage whole = changes.Events is IReadOnlyCollection<WatchEvent>
            ? ToMessage(changes, headers)
            : await new ResponseBuilder(ScanRunner.Background, cancellationToken).ListAsync(
                WithoutEvents(changes, headers), Proto.WatchResponse.EventsFieldNumber, changes.Events.Select(ToMessage));
        bool isDivided = changes.TakesParts && LazyMessage.LengthOf(whole) >= EtcdLimits.MaxMessageLength;
        return isDivided ? Split(WithoutEvents(changes, headers), changes.Events.Select(ToMessage)) : [whole];
    }

    public static Proto.WatchResponse ToMessage(WatchResult response, ResponseHeaders headers) => response switch
    {
        WatchCreated created => new() { Header = headers.At(created.At), WatchId = created.Watch, Created = true },
        WatchRefused refused => new()
        {
            Header = headers.At(refused.At),
            WatchId = NoWatch,
            Created = true,
            Canceled = true,
            CancelReason = refused.Reason switch
            {
                WatchRefusal.EmptyRange => EtcdErrors.EmptyWatchRange,
                WatchRefusal.DuplicateId => EtcdErrors.DuplicateWatchId,
                WatchRefusal.TooMany => "too many watches on this stream: cancel some, or open another stream",
                _ => EtcdErrors.Compacted.Message,
            },
        },
        // A watch that was refused from the start has no id.
        WatchForbidden forbidden => new()
        {
            Header = headers.At(forbidden.At),
            WatchId = forbidden.Watch ?? NoWatch,
            Created = forbidden.Watch is null,
            Canceled = true,
            CancelReason = Explain(Failures.ToStatus(forbidden.Reason)),
        },
        WatchCancelled cancelled => new() { Header = headers.At(cancelled.At), WatchId = cancelled.Watch, Canceled = true },
        // As in etcd, this header contains no revision.
        WatchCompacted compacted => new()
        {
            Header = headers.WithoutRevision(),
            WatchId = compacted.Watch,
            Canceled = true,
            CompactRevision = compacted.CompactRevision.Value,
        },
        WatchChanges changes => new()
        {
            Header = headers.At(changes.Through),
            WatchId = changes.Watch,
            Events = { changes.Events.Select(ToMessage) },
        },
        WatchProgress progress => new() { Header = headers.At(progress.At), WatchId = progress.Watch ?? NoWatch },
        _ => throw new InvariantException($"A stream of watches does not say {response.GetType().Name}."),
    };

    public static Proto.Event.Types.EventType TypeOf(WatchEvent happened) =>
        happened.Change.IsTombstone ? Proto.Event.Types.EventType.Delete : Proto.Event.Types.EventType.Put;

    private static Proto.WatchResponse WithoutEvents(WatchChanges changes, ResponseHeaders headers) =>
        new() { Header = headers.At(changes.Through), WatchId = changes.Watch };

    /// <summary>Writes an error as etcd's own library shows it, because etcd copies that text into the response.</summary>
    private static string Explain(GrpcStatus status) => $"rpc error: code = {status.Code} desc = {status.Message}";

    /// <summary>
    /// Divides a response as etcd does. Each part has at least one event and stays below the limit. All parts except the
    /// last say that more will follow.
    /// </summary>
    private static IEnumerable<Proto.WatchResponse> Split(Proto.WatchResponse whole, IEnumerable<Proto.Event> events)
    {
        Proto.WatchResponse part = new() { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
        int empty = part.CalculateSize();
        int length = empty;
        foreach (Proto.Event happened in events)
        {
            int more = TagLength + CodedOutputStream.ComputeMessageSize(happened);
            if (part.Events.Count == MaxPartEvents || (part.Events.Count > 0 && length + more >= EtcdLimits.MaxMessageLength))
            {
                yield return part;
                part = new() { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
                length = empty;
            }

            part.Events.Add(happened);
            length += more;
        }

        part.Fragment = false;
        yield return part;
    }

    public static Proto.Event ToMessage(WatchEvent happened) => new()
    {
        Type = TypeOf(happened),
        Kv = KvMessages.ToMessage(happened.Change),
        PrevKv = happened.Previous is null ? null : KvMessages.ToMessage(happened.Previous),
    };

    /// <summary>
    /// Returns the range of a request. An empty key means the smallest possible key, so that a watch can include all
    /// keys.
    /// </summary>
    public static KeyRange RangeOf(Proto.WatchCreateRequest request) => request.Key.IsEmpty
        ? new KeyRange(KeyRange.All.Start, request.RangeEnd.ToBytes())
        : KvRequests.ToRange(request.Key, request.RangeEnd);
}
