using Tenure.Simulator.World;

namespace Tenure.Simulator.Locks;

/// <summary>Checks what the clients of one lock or election send and receive. It knows nothing of the store.</summary>
/// <param name="keepsPlaces">Whether members learn at once that a client has given up. Otherwise they cannot know
/// which call is the later one, and only the holder is protected.</param>
internal sealed class LockHistory(bool keepsPlaces) : IChecker
{
    private LockAcquired? _holder;
    private LockAcquired? _lastWithRevision;

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        if (_holder?.LeaseEnd <= at) _holder = null;
        switch (observation)
        {
            case LockAcquired acquired when at < acquired.LeaseEnd:
                if (_holder is { } holder && holder.Client != acquired.Client)
                    return new Violation("one-holder", $"{acquired.Client} got the lock that {holder.Client} holds");
                if (_lastWithRevision is { } last && last.Client != acquired.Client && acquired.Revision <= last.Revision)
                    return new Violation("rising-revisions", $"{acquired.Client} locked at {acquired.Revision}, after {last.Revision}");
                if (acquired.Revision is not null) _lastWithRevision = acquired;
                _holder = acquired;
                return null;
            case ReleaseSent release when release.Client == _holder?.Client:
                _holder = null;
                return null;
            case PlaceLost lost when keepsPlaces && at < lost.LeaseEnd:
                return new Violation("place-kept", $"{lost.Client} lost its place, although its lease is valid");
            case OwnValueRead read when keepsPlaces && read.Value != read.Written:
                return new Violation("last-value", $"{read.Client} wrote {read.Written} last, but reads {read.Value}");
            default:
                return null;
        }
    }

    public Violation? Finish(TimeSpan at) => null;
}

/// <summary>A client has received the response that it holds the lock, or leads.</summary>
/// <param name="LeaseEnd">The earliest time at which its lease can expire.</param>
/// <param name="Revision">The revision in the response to a Lock; null for a Campaign.</param>
internal sealed record LockAcquired(string Client, TimeSpan LeaseEnd, long? Revision = null) : Observation;

/// <summary>A client begins to unlock, to resign, or to revoke its lease.</summary>
internal sealed record ReleaseSent(string Client) : Observation;

/// <summary>A waiting client has received the error that its key is gone.</summary>
internal sealed record PlaceLost(string Client, TimeSpan LeaseEnd) : Observation;

/// <summary>A leader has read the value of its key, after its last write was acknowledged.</summary>
internal sealed record OwnValueRead(string Client, string Value, string Written) : Observation;
