using Tenure.Protocols;
using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>
/// A member's requests for its group's record. One is under way at a time: a write, or a wait for the next change. So states
/// arrive in the record's order, and a lower version means a restore. Only the member's loop calls this class.
/// </summary>
/// <param name="election">The candidate with the group's name.</param>
/// <param name="journal">Receives failures.</param>
/// <param name="wake">Called when a request has ended.</param>
internal sealed class RecordChannel(LeaderElection election, GroupJournal journal, Action wake) : IDisposable
{
    private readonly GroupDocument _record = new(election);
    private readonly Backoff _backoff = new(election.Runtime);
    private Request? _request;

    /// <summary>Null until a read has shown what came of a failed or refused write.</summary>
    private Versioned<GroupState>? _known;

    private long _lastResponse = election.Runtime.Clock.Now.Ticks;

    /// <summary>When the service last returned the record, even an unchanged or a damaged one. It is read once in each lease.</summary>
    public MonotonicTime LastResponse => new(Volatile.Read(ref _lastResponse));

    public bool CanWrite => _known is not null && _request is not { IsWrite: true };

    /// <summary>Returns the state that the last request has brought, once.</summary>
    public GroupState? Receive()
    {
        if (_request is not { IsDone: true } done) return null;
        _request = null;
        done.Over.Dispose();
        return (_known = done.Result)?.State;
    }

    public void Write(GroupState state)
    {
        string? expected = _known!.Version;
        Send(isWrite: true, cancellationToken => _record.TryWriteAsync(state, expected, cancellationToken));
    }

    /// <summary>Waits for the next change, unless a request is under way.</summary>
    public void Follow()
    {
        if (_request is not null) return;
        string? version = _known is null ? RecordVersion.Unknown : _known.Version;
        Send(isWrite: false, async cancellationToken => await _record.ReadNextAsync(version, Responded, cancellationToken));
    }

    public void Dispose() => Cancel();

    private void Send(bool isWrite, Func<CancellationToken, Task<Versioned<GroupState>?>> send)
    {
        Cancel();
        Request request = _request = new Request(isWrite);
        _ = election.Runtime.Run(() => RunAsync(request, send));
    }

    private void Cancel()
    {
        if (_request is not null) _ = election.Runtime.CancelWorkAsync(_request.Over);
    }

    private async Task RunAsync(Request request, Func<CancellationToken, Task<Versioned<GroupState>?>> send)
    {
        CancellationToken over = request.Over.Token;
        try
        {
            request.Result = await send(over);
            Responded();
            if (request.IsWrite) journal.Reached();
        }
        catch (Exception exception)
        {
            if (!over.IsCancellationRequested) journal.RequestFailed(exception);
            await _backoff.PauseAsync(over).SuppressThrowing();
        }

        request.IsDone = true;
        wake();
    }

    private void Responded() => Volatile.Write(ref _lastResponse, election.Runtime.Clock.Now.Ticks);

    private sealed class Request(bool isWrite)
    {
        private volatile bool _isDone;

        public bool IsWrite => isWrite;

        public CancellationTokenSource Over { get; } = new();

        public Versioned<GroupState>? Result { get; set; }

        public bool IsDone
        {
            get => _isDone;
            set => _isDone = value;
        }
    }
}
