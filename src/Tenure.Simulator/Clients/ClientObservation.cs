using Tenure.Raft;
using Tenure.Simulator.Histories;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Clients;

/// <summary>A client has sent a request about keys.</summary>
internal sealed record OperationInvoked(KeyValueOperation Operation) : Observation;

/// <summary>A client got a response, or has given up.</summary>
/// <param name="HadNoEffect">Whether the client knows that the request had no effect.</param>
internal sealed record OperationConcluded(KeyValueOperation Operation, bool HadNoEffect) : Observation;

/// <summary>
/// A client requests a lease or its renewal. Even without a response, the request may be executed until a moment.
/// </summary>
internal sealed record LeaseRequested(string Client, long Lease, TimeSpan TimeToLive, TimeSpan Until) : Observation;

/// <summary>A client learned that its lease was granted or renewed. It had requested this at <paramref name="RequestedAt"/>.</summary>
internal sealed record LeaseRenewed(string Client, long Lease, TimeSpan TimeToLive, TimeSpan RequestedAt) : Observation;

/// <summary>A client was notified that its lease no longer exists.</summary>
internal sealed record LeaseGone(string Client, long Lease) : Observation;

/// <summary>A client gives its lease back.</summary>
internal sealed record LeaseReturned(string Client, long Lease) : Observation;

/// <summary>A user sends a request to a member.</summary>
/// <param name="ElectionTimeout">The member's longest election timeout, which limits the age of the rules that it uses.</param>
internal sealed record UserRequested(string Client, int Number, UserRequest Request, NodeId Member, TimeSpan ElectionTimeout) : Observation;

/// <summary>A user has read a key, or was refused.</summary>
/// <param name="Response">The key's count or the revision of its last change, 0 without the key, and null for a refusal.</param>
internal sealed record UserGotResponse(UserRequested Question, long? Response) : Observation;

/// <summary>A watch begins for all keys with a prefix, from a revision on.</summary>
internal sealed record WatchBegan(string Watch, string Prefix, long From) : Observation;

internal sealed record WatchSent(string Watch, IReadOnlyList<KeyChange> Changes) : Observation;

internal sealed record WatchProgressed(string Watch, long Revision) : Observation;

internal sealed record WatchCompactedAt(string Watch, long CompactRevision) : Observation;

/// <summary>The client has ended the watch or lost its connection.</summary>
internal sealed record WatchEnded(string Watch) : Observation;

/// <summary>A candidate begins a leadership.</summary>
/// <param name="Leadership">Identifies this leadership.</param>
internal sealed record LeadershipBegan(string Election, string Candidate, string Leadership, long Token) : Observation;

/// <summary>A candidate considers itself leader, until the given moment in true time.</summary>
internal sealed record LeadershipClaimed(string Election, string Candidate, TimeSpan Until) : Observation;

/// <summary>
/// A fenced resource has accepted a write. <paramref name="Basis"/> is the content that its writer had read before.
/// </summary>
internal sealed record FencedWriteLanded(string Resource, long Token, string Holder, string Basis, string Replaced, string Content)
    : Observation;

/// <summary>A process is about to show a token to a fenced resource.</summary>
internal sealed record FencedTokenShown(string Resource, long Token) : Observation;

/// <summary>A fenced resource refused a token.</summary>
internal sealed record FencedWriteRefused(string Resource, long Token, string Holder) : Observation;

/// <summary>The server notified a client that it has won a contest, with this create revision of its key.</summary>
internal sealed record ContestWon(string Contest, string Client, long CreateRevision) : Observation;

/// <summary>The server notified a client that it has left a contest.</summary>
internal sealed record ContestLeft(string Contest, string Client, long CreateRevision) : Observation;
