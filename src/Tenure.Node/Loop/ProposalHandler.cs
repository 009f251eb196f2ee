using Tenure.Node.Observation;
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
internal sealed class ProposalHandler(long maxBytes, Action<CoreIncident> report)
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

    /// <summary>Proposals up to this length have no limit in bytes.</summary>
    private const int Small = 1024;

    /// <summary>The places in <see cref="Queues"/>.</summary>
    private const int SmallPuts = 0, Coordination = 1, LargeWrites = 2;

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

    /// <summary>
    /// The batches whose last proposal has timed out, by its number. Their completion shows that the window is too large. Lost
    /// ones never complete, so all are forgotten when there are <see cref="Capacity"/> of them.
    /// </summary>
    private readonly Dictionary<ulong, (ProposalQueue Queue, SendWindow.Batch Batch)> _overdue = [];

    /// <summary>The batches that are applied, and wait for <see cref="Respond"/>.</summary>
    private readonly List<(ProposalQueue Queue, SendWindow.Batch Batch)> _completed = [];

    private Term _appliedTerm;

    /// <summary>The length of all pending proposals.</summary>
    private long _bytes;

    /// <summary>The length of those that a leader got.</summary>
    private long _handedBytes;

    public int Count => _open.Count;

    /// <inheritdoc cref="ProposalQueue.OverloadDeadline"/>
    public MonotonicTime OverloadDeadline => MonotonicTime.Earlier(
        Queues[SmallPuts].OverloadDeadline,
        MonotonicTime.Earlier(Queues[Coordination].OverloadDeadline, Queues[LargeWrites].OverloadDeadline));

    /// <summary>Whether <see cref="Expire"/> may find something.</summary>
    public bool HasOpen => _byAge.Count > 0;

    /// <summary>No queue waits for another, so elections go on beside an import of large or small values.</summary>
    private ProposalQueue[] Queues => field ??= [new(RefuseLate, GiveUp), new(RefuseLate, GiveUp), new(RefuseLate, GiveUp)];

    public void Add(ClientProposal proposal)
    {
        if (Count >= Capacity || (_bytes >= maxBytes && proposal.Envelope.Length > Small))
        {
            Refuse(proposal);
            return;
        }

        QueueOf(proposal).Add(proposal);
        _open.Add(proposal.Number, proposal);
        _byAge.Enqueue(proposal.Number);
        _bytes += proposal.Envelope.Length;
    }

    /// <summary>
    /// Returns the next envelopes for a leader of this term, where they either arrive or are lost. Call it until it returns none.
    /// </summary>
    public ReadOnlyMemory<byte>[] HandOver(Term term, MonotonicTime now)
    {
        foreach (ProposalQueue queue in Queues)
        {
            // The leader must hold what all members send, so each sends only a part.
            bool isHeldBack = queue == Queues[LargeWrites] && _handedBytes >= maxBytes / 6;
            if (queue.Count > 0 && queue.Take(isHeldBack ? 0 : MaxBytesAtOnce, now) is { Count: > 0 } batch) return Hand(batch, term);
        }

        return [];
    }

    /// <summary>The leader is lost or found, so what was sent before says nothing about the way to it.</summary>
    public void RestartQueues()
    {
        foreach (ProposalQueue queue in Queues) queue.Restart();
        _overdue.Clear();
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
            QueueOf(lost).Add(lost);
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
        RestartQueues();
    }

    /// <summary>
    /// A proposal of this member was applied. Its client may no longer be waiting, or the node may have restarted
    /// since.
    /// </summary>
    public void Applied(ulong number, CommandResult? result)
    {
        if (_overdue.Remove(number, out (ProposalQueue, SendWindow.Batch) overdue)) _completed.Add(overdue);
        if (!_handed.TryGetValue(number, out ClientProposal? proposal)) return;
        if (proposal.Batch is { } batch) _completed.Add((QueueOf(proposal), batch));
        Forget(proposal);
        _applied.Add((proposal, result));
    }

    /// <summary>Responds to the clients of the applied proposals. Call it when readers see their effects.</summary>
    /// <inheritdoc cref="SendWindow.Completed" path="/param"/>
    public void Respond(TimeSpan syncTime, MonotonicTime now)
    {
        foreach ((ProposalQueue queue, SendWindow.Batch batch) in _completed) queue.Completed(batch, syncTime, now);
        _completed.Clear();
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

        // A proposal that timed out before any leader got it must not be sent.
        foreach (ProposalQueue queue in Queues) queue.DropCompleted();
        if (OverloadDeadline != MonotonicTime.Never) report(new CoreIncident(IncidentKind.WritesSlowed, NodeId.None));
    }

    /// <summary>Refuses the proposals that no leader has. Their clients may repeat them at another member.</summary>
    public void RefuseUnsent()
    {
        foreach (ClientProposal proposal in Queues.SelectMany(queue => queue.TakeAll()))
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
        foreach (ProposalQueue queue in Queues) queue.TakeAll();
        _handed.Clear();
        (_bytes, _handedBytes) = (0, 0);
    }

    private ProposalQueue QueueOf(ClientProposal proposal) =>
        Queues[proposal.Envelope.Length > Small ? LargeWrites : proposal.IsPlainPut ? SmallPuts : Coordination];

    private ReadOnlyMemory<byte>[] Hand(List<ClientProposal> batch, Term term)
    {
        var envelopes = new ReadOnlyMemory<byte>[batch.Count];
        for (int i = 0; i < batch.Count; i++)
        {
            ClientProposal proposal = batch[i];
            envelopes[i] = proposal.Envelope;
            proposal.HandedIn = term;
            _handed.Add(proposal.Number, proposal);
            _handedBytes += proposal.Envelope.Length;
        }

        return envelopes;
    }

    private void RefuseLate(ClientProposal proposal)
    {
        Forget(proposal);
        Refuse(proposal);
    }

    private void Refuse(ClientProposal proposal)
    {
        proposal.Fail(NodeFailure.TooManyRequests);
        report(new CoreIncident(IncidentKind.WritesRefused, NodeId.None));
    }

    private void GiveUp(ClientProposal proposal)
    {
        if (_overdue.Count == Capacity) _overdue.Clear();
        if (proposal.Batch is { } batch) _overdue[proposal.Number] = (QueueOf(proposal), batch);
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
