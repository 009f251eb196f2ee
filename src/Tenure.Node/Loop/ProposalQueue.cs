using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>Proposals that wait for a leader, or for room in their <see cref="SendWindow"/>, oldest first.</summary>
internal sealed class ProposalQueue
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
    private bool _isOverloaded;

    public int Count => _waiting.Count;

    /// <summary>The deadline of the oldest proposal, if proposals arrive faster than they complete. An outage is no overload.</summary>
    public MonotonicTime OverloadDeadline =>
        _isOverloaded && _waiting.TryPeek(out ClientProposal? oldest) ? oldest.Deadline : MonotonicTime.Never;

    public void Add(ClientProposal proposal)
    {
        if (_waiting.Count == 0) EndOverload();
        _waiting.Enqueue(proposal);
    }

    /// <summary>Takes the proposals that may be sent now as one batch.</summary>
    /// <param name="dropped">Gets the proposals whose callers have given up.</param>
    public List<ClientProposal> Take(long maxBytes, Action<ClientProposal> dropped, MonotonicTime now)
    {
        List<ClientProposal> batch = [];
        long room = Math.Min(_window.Room(now), maxBytes);
        long weight = 0;
        while (weight < room && _waiting.TryDequeue(out ClientProposal? proposal))
        {
            // Such a client may have continued through another member, and its old command would undo what it did there.
            if (proposal.Response.IsCanceled)
            {
                dropped(proposal);
                continue;
            }

            proposal.Batch = null;
            batch.Add(proposal);
            weight += Math.Max(proposal.Envelope.Length, MinWeight);
        }

        if (batch.Count > 0) batch[^1].Batch = _window.Sent(weight, now);
        return batch;
    }

    /// <summary>Takes the oldest proposal if an overload has left it too little time to complete.</summary>
    public ClientProposal? TakeLate(MonotonicTime now) => OverloadDeadline < now + _window.Latency + Margin ? _waiting.Dequeue() : null;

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
        _backlogSince = MonotonicTime.Earlier(_backlogSince, now);
        _isOverloaded = now >= _backlogSince + BurstTime;
    }

    /// <inheritdoc cref="SendWindow.Restart"/>
    public void Restart()
    {
        _window.Restart();
        EndOverload();
    }

    private void EndOverload() => (_backlogSince, _isOverloaded) = (MonotonicTime.Never, false);
}
