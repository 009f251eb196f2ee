namespace Tenure.Lab.Bench;

/// <summary>
/// One line on standard error, if that is a terminal. It is drawn only between rounds, so that it takes no CPU time
/// from a measurement.
/// </summary>
internal sealed class ProgressBar(int steps)
{
    private const int Width = 20;
    private const string ClearLine = "\r\e[2K";

    private readonly bool _isShown = !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");
    private int _done;

    public void Advance() => _done++;

    public void Show(string activity)
    {
        if (!_isShown) return;
        int filled = Width * _done / steps;
        // Wrapping is off for this line, because only the last row of a wrapped line could be cleared.
        Console.Error.Write($"{ClearLine}\e[?7l[{new string('#', filled),-Width}] {100 * _done / steps,3} % {activity}\e[?7h");
    }

    /// <summary>Makes room for other output.</summary>
    public void Clear()
    {
        if (_isShown) Console.Error.Write(ClearLine);
    }
}
