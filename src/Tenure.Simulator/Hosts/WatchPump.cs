using Tenure.Node.Watches;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// Drives one stream of watches as the server's session does. It does one thing after another, and each response has its
/// own turn.
/// </summary>
internal sealed class WatchPump
{
    private readonly ProcessTasks _tasks;
    private readonly WatchStream _stream;
    private readonly Action<WatchResult> _send;
    private readonly Queue<Func<WatchStream, IEnumerable<WatchResult>>> _requests = new();
    private IEnumerator<WatchResult>? _speaking;
    private bool _isNews;
    private bool _isTurnDue;
    private bool _isOver;

    public WatchPump(ProcessTasks tasks, Func<Action, WatchStream> open, Action<WatchResult> send)
    {
        (_tasks, _send) = (tasks, send);
        _stream = open(() =>
        {
            _isNews = true;
            Plan();
        });
    }

    public void Enqueue(Func<WatchStream, IEnumerable<WatchResult>> request)
    {
        _requests.Enqueue(request);
        Plan();
    }

    public void End()
    {
        _isOver = true;
        _stream.Dispose();
    }

    private void Plan()
    {
        if (_isTurnDue || _isOver) return;
        _isTurnDue = true;
        _tasks.Start(TakeTurn);
    }

    private void TakeTurn()
    {
        _isTurnDue = false;
        if (_isOver) return;
        if (_speaking is null && Next() is { } responses) _speaking = responses.GetEnumerator();
        if (_speaking is null) return;

        if (!_speaking.MoveNext()) _speaking = null;
        else if (_speaking.Current is not LongReadAhead) _send(_speaking.Current);
        Plan();
    }

    private IEnumerable<WatchResult>? Next()
    {
        if (_requests.TryDequeue(out Func<WatchStream, IEnumerable<WatchResult>>? request)) return request(_stream);
        if (!_isNews) return null;
        _isNews = false;
        return _stream.ProcessWoken();
    }
}
