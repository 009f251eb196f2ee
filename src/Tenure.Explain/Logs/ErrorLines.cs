using Tenure.Explain.Lines;

namespace Tenure.Explain.Logs;

/// <summary>
/// The warnings, errors and stack traces of one log, whether a dialect knows them or not. Which of them matter shows only when
/// all logs are read, so they are kept as rows, in bounded memory.
/// </summary>
internal sealed class ErrorLines
{
    private const int Limit = 20_000;

    /// <summary>When there are too many rows, so many stay before and after each change, and at the end of the log.</summary>
    private const int Near = 50;

    /// <summary>The stack trace of a panic begins within so many lines. Go writes the signal and the goroutine first.</summary>
    private const int TraceReach = 8;

    private const int MaxTraceLines = 100;

    private readonly Dictionary<(int Words, string Process), ErrorRow> _open = [];
    private List<ErrorRow> _rows = [];
    private List<long> _changes = [];

    /// <summary>The row of the last error, and the last line that may continue it.</summary>
    private ErrorRow? _last;
    private long _traceEnd = long.MinValue;

    public IReadOnlyList<ErrorRow> All => _rows;

    /// <summary>How many lines were left out, because the log has too many different ones.</summary>
    public long Dropped { get; private set; }

    /// <summary>Counts a line, and returns false if it has to begin a row.</summary>
    /// <param name="words">The <see cref="UnknownLines.Sentence"/> of the whole line, which is cheap to get.</param>
    /// <param name="process">Who wrote it.</param>
    /// <param name="time">When.</param>
    /// <param name="number">The line's number.</param>
    public bool TryCount(int words, string process, TimeSpan time, long number)
    {
        if (!_open.TryGetValue((words, process), out ErrorRow? row) || time - row.Time >= EventRuns.Longest) return false;
        row.Count++;
        row.Until = time;

        // Only an exception on the next line can be news.
        (_last, _traceEnd) = (row, number + 1);
        return true;
    }

    /// <summary>Begins a row.</summary>
    public void Add(int words, string process, TimeSpan time, Entry entry, Severity severity)
    {
        if (_rows.Count == Limit) MakeRoom();
        ErrorRow row = new(entry.Line, severity, 0, process) { Time = time, Until = time };
        foreach (string line in DotnetFields.ExceptionIn(entry.Fields)?.Split('\n', MaxTraceLines) ?? [])
            row.Trace.Add(line, isFirst: row.Trace.IsEmpty);
        string error = entry.Fields.GetValueOrDefault("error") ?? entry.Fields.GetValueOrDefault("err")
            ?? row.Trace.Lines.FirstOrDefault() ?? "";
        row = row with { Sentence = UnknownLines.Sentence(LogLine.Cut(entry.Message) + LogLine.Cut(error)) };
        _rows.Add(row);
        _open[(words, process)] = row;
        (_last, _traceEnd) = (row, entry.Line.Number + (severity == Severity.Fatal ? TraceReach : 1));
    }

    /// <summary>Returns whether a line belongs to the exception or the stack trace of the last error.</summary>
    public bool TryContinue(ReadOnlySpan<char> line, long number, string process)
    {
        if (number > _traceEnd || _last?.Process != process || !Levels.IsOfTrace(line)) return false;
        _last.Trace.Add(line, isFirst: false);

        // Python and Go have two lines for each frame.
        _traceEnd = number + 3;
        return true;
    }

    /// <summary>The leader may change at this line. What comes before and after it must not become one row.</summary>
    public void NoteChange(long number)
    {
        _open.Clear();
        if (_changes.Count == Limit) _changes = _changes[(Limit / 2)..];
        _changes.Add(number);
    }

    /// <summary>Corrects the times of all rows so far.</summary>
    public void Shift(TimeSpan by)
    {
        foreach (ErrorRow row in _rows.Where(row => !TokenClock.Made(row.Time))) (row.Time, row.Until) = (row.Time + by, row.Until + by);
    }

    /// <summary>Keeps what is near a change, and the first row of each sentence, which takes over the counts of the others.</summary>
    private void MakeRoom()
    {
        bool[] stays = new bool[Limit];
        long[] numbers = [.. _rows.Select(row => row.Line.Number)];
        IEnumerable<long> latest = _changes.TakeLast(Limit / (8 * Near)).Append(long.MaxValue);
        foreach (int found in latest.Select(change => Array.BinarySearch(numbers, change)))
        {
            int at = found < 0 ? ~found : found;
            stays.AsSpan(Math.Max(0, at - Near)..Math.Min(Limit, at + Near)).Fill(true);
        }

        Dictionary<int, ErrorRow> firsts = [];
        foreach (int i in Enumerable.Range(0, Limit).Where(i => !stays[i]).OrderByDescending(i => _rows[i].Severity))
        {
            if (firsts.TryGetValue(_rows[i].Sentence, out ErrorRow? first)) first.Count += _rows[i].Count;
            else if (firsts.Count < Limit / 4) stays[i] = firsts.TryAdd(_rows[i].Sentence, _rows[i]);
            else Dropped += _rows[i].Count;
        }

        _rows = [.. _rows.Where((_, index) => stays[index])];
        _open.Clear();
    }
}
