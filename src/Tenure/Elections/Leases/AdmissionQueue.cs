namespace Tenure.Leases;

/// <summary>
/// Admits the attempts of many elections at one service a few at a time. Thousands at once would wait for a connection
/// until their timeout, or be granted a lease that is already over, and then all try again.
/// </summary>
/// <remarks>The queue has at most one ticket for each campaign.</remarks>
internal sealed class AdmissionQueue(TimeProvider time)
{
    private const int MaxAdmitted = 16;

    /// <summary>After this time, an attempt no longer counts. So one that hangs delays the others only briefly.</summary>
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly LinkedList<Ticket> _waiting = [];

    /// <summary>Each ticket has the timer that ends its turn.</summary>
    private readonly Dictionary<Ticket, ITimer> _admitted = [];

    /// <summary>Returns a ticket, which the caller disposes of after its attempt.</summary>
    /// <param name="isTakeover">Whether the attempt goes before those that wait.</param>
    public Ticket Enter(bool isTakeover)
    {
        Ticket ticket = new(this);
        lock (_gate)
        {
            if (isTakeover) _waiting.AddFirst(ticket.Node);
            else _waiting.AddLast(ticket.Node);
            AdmitNext();
        }

        return ticket;
    }

    private void Leave(Ticket ticket)
    {
        lock (_gate)
        {
            ticket.Node.List?.Remove(ticket.Node);
            if (_admitted.Remove(ticket, out ITimer? timer)) timer.Dispose();
            AdmitNext();
        }
    }

    private void AdmitNext()
    {
        if (_admitted.Count == MaxAdmitted || _waiting.First?.Value is not { } ticket) return;
        _waiting.RemoveFirst();
        _admitted.Add(ticket, time.CreateTimer(_ => Leave(ticket), null, MaxTurn, Timeout.InfiniteTimeSpan));
        ticket.Admit();
    }

    /// <summary>One attempt's place in the queue.</summary>
    internal sealed class Ticket(AdmissionQueue queue) : IDisposable
    {
        private readonly TaskCompletionSource _turn = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public LinkedListNode<Ticket> Node => field ??= new(this);

        public bool IsAdmitted => _turn.Task.IsCompletedSuccessfully;

        public void Admit() => _turn.TrySetResult();

        public async Task WaitAsync(CancellationToken cancellationToken)
        {
            using (cancellationToken.UnsafeRegister(_ => _turn.TrySetCanceled(cancellationToken), null))
                await _turn.Task;
        }

        public void Dispose() => queue.Leave(this);
    }
}
