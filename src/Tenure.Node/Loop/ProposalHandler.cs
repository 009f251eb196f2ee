using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// The proposals of this member's clients. A proposal waits here until there is a leader. After a leader got it, there
/// are two possibilities. Either it comes back as an applied entry, or an entry of a later term is applied first. In
/// the second case the proposal is lost, because terms never fall along the log. It is then sent again, so a client
/// need not repeat its request because a leader has died.
/// </summary>
/// <param name="maxBytes">When the pending proposals take so much memory, further large ones are refused. Without a quorum
/// they stay until their time is up, also if their clients have left.</param>
internal sealed class ProposalHandler(long maxBytes)
{
    /// <summary>
    /// The maximum number of pending proposals. A further one is refused, and the client is notified that there are too many
    /// requests.
    /// </summary>
    public const int Capacity = 16_384;

    /// <summary>
    /// The approximate number of bytes to send at once. Many proposals may collect without a leader, and neither a
    /// frame nor a write to the log may become larger than its reader accepts.
    /// </summary>
    private const int MaxBytesAtOnce = 4 << 20;

    /// <summary>Only <see cref="Capacity"/> limits proposals up to this length, so elections go on beside a bulk of writes.</summary>
    private const int Small = 1024;

    private readonly Queue<ClientProposal> _ready = new();
    private readonly Dictionary<ulong, ClientProposal> _handed = [];

    /// <summary>All pending proposals, by their numbers.</summary>
    private readonly Dictionary<ulong, ClientProposal> _open = [];

    /// <summary>
    /// The numbers by age, so that a timeout checks only the oldest. Those of completed proposals are skipped. They may stay
    /// for seconds behind a lost one, so they must not keep their envelopes.
    /// </summary>
    private readonly Queue<ulong> _byAge = new();

    /// <summary>The proposals that are applied, and wait for <see cref="Respond"/>.</summary>
    private readonly List<(ClientProposal Proposal, CommandResult? Result)> _applied = [];

    private Term _appliedTerm;

    /// <summary>The length of all pending proposals.</summary>
    private long _bytes;

    /// <summary>The length of those that a leader got.</summary>
    private long _handedBytes;

    /// <summary>Whether there is something to send. The leader must hold what all members send, so each sends only a part.</summary>
    public bool HasReady => _ready.Count > 0 && _handedBytes < maxBytes / 6;

    public int Count => _ready.Count + _handed.Count;

    /// <summary>Whether <see cref="Expire"/> may find something.</summary>
    public bool HasOpen => _byAge.Count > 0;

    public void Add(ClientProposal proposal)
    {
        if (Count >= Capacity || (_bytes >= maxBytes && proposal.Envelope.Length > Small))
        {
            proposal.Fail(NodeFailure.TooManyRequests);
            return;
        }

        _ready.Enqueue(proposal);
        _open.Add(proposal.Number, proposal);
        _byAge.Enqueue(proposal.Number);
        _bytes += proposal.Envelope.Length;
    }

    /// <summary>Returns the next envelopes to send. They stay in the list until <see cref="HandedOver"/>.</summary>
    public ReadOnlyMemory<byte>[] Ready()
    {
        List<ReadOnlyMemory<byte>> envelopes = [];
        long bytes = 0;
        foreach (ClientProposal proposal in _ready)
        {
            bytes += proposal.Envelope.Length;
            if (envelopes.Count > 0 && bytes > MaxBytesAtOnce) break;
            envelopes.Add(proposal.Envelope);
        }

        return [.. envelopes];
    }

    /// <summary>
    /// The first envelopes of the list were sent to a leader of this term. They either arrive there or are lost.
    /// </summary>
    public void HandedOver(int count, Term term)
    {
        for (; count > 0; count--)
        {
            ClientProposal proposal = _ready.Dequeue();
            proposal.HandedIn = term;
            _handed.Add(proposal.Number, proposal);
            _handedBytes += proposal.Envelope.Length;
        }
    }

    /// <summary>
    /// An entry of this term was applied. Proposals that were sent in earlier terms and are not applied yet are lost.
    /// </summary>
    public void EntryApplied(Term term)
    {
        if (term == _appliedTerm) return;
        _appliedTerm = term;
        foreach (ClientProposal lost in _handed.Values.Where(proposal => proposal.HandedIn < term)
            .OrderBy(proposal => proposal.Number).ToArray())
        {
            _handed.Remove(lost.Number);
            _handedBytes -= lost.Envelope.Length;
            _ready.Enqueue(lost);
        }
    }

    /// <summary>
    /// A snapshot has replaced all entries up to one of this term. It may contain the proposals that were sent until
    /// then, or they may be lost. Nobody here can find out, so they are neither reported as a success nor sent again.
    /// </summary>
    public void Restored(Term term)
    {
        _appliedTerm = term;
        foreach (ClientProposal unknown in _handed.Values.Where(proposal => proposal.HandedIn <= term)
            .OrderBy(proposal => proposal.Number).ToArray())
            GiveUp(unknown);
    }

    /// <summary>
    /// A proposal of this member was applied. Its client may no longer be waiting, or the node may have restarted
    /// since.
    /// </summary>
    public void Applied(ulong number, CommandResult? result)
    {
        if (!_handed.TryGetValue(number, out ClientProposal? proposal)) return;
        Forget(proposal);
        _applied.Add((proposal, result));
    }

    /// <summary>Responds to the clients of the applied proposals. Call it when readers see their effects.</summary>
    public void Respond()
    {
        foreach ((ClientProposal proposal, CommandResult? result) in _applied) proposal.Succeed(result);
        _applied.Clear();
    }

    public void Expire(MonotonicTime now)
    {
        while (_byAge.TryPeek(out ulong number) && (!_open.TryGetValue(number, out ClientProposal? oldest) || oldest.Deadline <= now))
        {
            _byAge.Dequeue();
            if (oldest is not null) GiveUp(oldest);
        }

        // A proposal that timed out before any leader got it must not be sent. It may be anywhere in the list,
        // because a proposal that was lost with its leader comes after younger ones.
        if (_ready.Any(proposal => proposal.IsCompleted)) DropCompleted();
    }

    /// <summary>
    /// Drops the proposals that no leader has and whose callers have given up. Such a client may have continued through
    /// another member, and its old command would undo what it did there.
    /// </summary>
    public void DropCancelled()
    {
        int open = _open.Count;
        foreach (ClientProposal proposal in _ready)
        {
            if (proposal.Response.IsCanceled) GiveUp(proposal);
        }

        if (_open.Count < open) DropCompleted();
    }

    /// <summary>Refuses the proposals that no leader has. Their clients may repeat them at another member.</summary>
    public void RefuseUnsent()
    {
        while (_ready.TryDequeue(out ClientProposal? proposal))
        {
            Forget(proposal);
            proposal.Fail(NodeFailure.Unavailable);
        }
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientProposal proposal in _open.Values.OrderBy(proposal => proposal.Number)) proposal.Fail(failure);
        foreach ((ClientProposal proposal, _) in _applied) proposal.Fail(failure);
        _applied.Clear();
        _open.Clear();
        _byAge.Clear();
        _ready.Clear();
        _handed.Clear();
        (_bytes, _handedBytes) = (0, 0);
    }

    private void DropCompleted()
    {
        ClientProposal[] open = [.. _ready.Where(proposal => !proposal.IsCompleted)];
        _ready.Clear();
        foreach (ClientProposal proposal in open) _ready.Enqueue(proposal);
    }

    private void GiveUp(ClientProposal proposal)
    {
        Forget(proposal);
        proposal.Fail(NodeFailure.TimedOut);
    }

    private void Forget(ClientProposal proposal)
    {
        if (_handed.Remove(proposal.Number)) _handedBytes -= proposal.Envelope.Length;
        _open.Remove(proposal.Number);
        _bytes -= proposal.Envelope.Length;
    }
}
