using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>Proposals that wait for a leader, or for room in their <see cref="SendWindow"/>, oldest first.</summary>
/// <param name="refused">Gets the proposals that an overload has left too little time to complete.</param>
/// <param name="dropped">Gets the proposals whose callers have given up.</param>
internal sealed class ProposalQueue(Action<ClientProposal> refused, Action<ClientProposal> dropped)
{
    /// <summary>A shorter proposal counts as this long, because applying it takes time, too.</summary>
    private const int MinWeight = 1024;

    /// <summary>A queue that empties within this time has only had a burst.</summary>
    private static readonly TimeSpan BurstTime = TimeSpan.FromSeconds(1);

    /// <summary>The time that a proposal must have left beside the present latency.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private readonly Queue<ClientProposal> _waiting = new();
    private readonly SendWindow _window = new();

    /// <summary>Since when proposals have completed, and the queue has not been empty.</summary>
    private MonotonicTime _backlogSince = MonotonicTime.Never;
    private MonotonicTime _lastCompleted;
    private bool _isOverloaded;

    /// <summary>Whether the last proposal left the queue without being sent. A queue that empties in this way has not recovered.</summary>
    private bool _hasShed;

    public int Count => _waiting.Count;

    /// <summary>The deadline of the oldest proposal, if proposals arrive faster than they complete. An outage is no overload.</summary>
    public MonotonicTime OverloadDeadline =>
        _isOverloaded && _waiting.TryPeek(out ClientProposal? oldest) ? oldest.Deadline : MonotonicTime.Never;

    public void Add(ClientProposal proposal)
    {
        if (_waiting.Count == 0 && !_hasShed) EndOverload();
        _waiting.Enqueue(proposal);
    }

    /// <summary>Takes the proposals that may be sent now as one batch.</summary>
    public List<ClientProposal> Take(long maxBytes, MonotonicTime now)
    {
        // Without a recent completion, the latency is unknown, and refusals would keep it so.
        if (now > _lastCompleted + BurstTime + _window.Latency) EndOverload();
        List<ClientProposal> batch = [];
        long room = Math.Min(_window.Room(now), maxBytes);
        long weight = 0;
        while (_waiting.TryPeek(out ClientProposal? proposal))
        {
            // After a very slow batch, all proposals seem late. The newest one then finds out whether that is still so.
            bool isProbe = _waiting.Count == 1 && weight == 0 && _window.IsEmpty;
            if (_isOverloaded && !isProbe && IsLate(proposal, now))
            {
                refused(_waiting.Dequeue());
                _hasShed = true;
                continue;
            }

            if (weight >= room) break;
            _waiting.Dequeue();

            // Such a client may have continued through another member, and its old command would undo what it did there.
            if (proposal.Response.IsCanceled)
            {
                dropped(proposal);
                _hasShed = true;
                continue;
            }

            _hasShed = false;
            proposal.Batch = null;
            batch.Add(proposal);
            weight += Math.Max(proposal.Envelope.Length, MinWeight);
        }

        if (batch.Count > 0) batch[^1].Batch = _window.Sent(weight, now);
        return batch;
    }

    public ClientProposal[] TakeAll()
    {
        ClientProposal[] all = [.. _waiting];
        _waiting.Clear();
        return all;
    }

    /// <summary>Drops the proposals that have timed out. One that was lost with its leader comes after younger ones.</summary>
    public void DropCompleted()
    {
        if (!_waiting.Any(proposal => proposal.IsCompleted)) return;
        foreach (ClientProposal open in TakeAll().Where(proposal => !proposal.IsCompleted)) _waiting.Enqueue(open);
    }

    /// <inheritdoc cref="SendWindow.Completed"/>
    public void Completed(SendWindow.Batch batch, TimeSpan syncTime, MonotonicTime now)
    {
        _window.Completed(batch, syncTime, now);
        _lastCompleted = now;
        _backlogSince = MonotonicTime.Earlier(_backlogSince, now);
        _isOverloaded = now >= _backlogSince + BurstTime;
    }

    /// <inheritdoc cref="SendWindow.Restart"/>
    public void Restart()
    {
        _window.Restart();
        EndOverload();
    }

    /// <summary>The margin before a client's deadline is relative, because its whole timeout may be a second.</summary>
    private bool IsLate(ClientProposal proposal, MonotonicTime now) =>
        proposal.Deadline < now + _window.Latency + Margin || proposal.ClientDeadline < now + (1.5 * _window.Latency);

    private void EndOverload() => (_backlogSince, _isOverloaded) = (MonotonicTime.Never, false);
}
