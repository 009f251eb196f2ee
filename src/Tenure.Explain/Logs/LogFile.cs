using System.Text.RegularExpressions;
using Tenure.Explain.Dialects;
using Tenure.Explain.Events;
using Tenure.Explain.Lines;

namespace Tenure.Explain.Logs;

/// <summary>One log: what it says about elections, and who wrote it.</summary>
internal sealed partial class LogFile
{
    /// <summary>The longest line, which may be a batch of OpenTelemetry's collector. Longer ones are skipped with a message.</summary>
    public const int LongestLine = 1 << 24;

    /// <summary>Prefixes beyond so many name no processes. Their lines count as those of the log's owner.</summary>
    private const int MaxWriters = 1000;

    /// <summary>A log of up to so many characters is kept, so that it can be read again from its end.</summary>
    private const int MaxKept = 1 << 16;

    private static readonly Comparer<LogEvent> ByLine =
        Comparer<LogEvent>.Create((one, other) => one.Line.Number.CompareTo(other.Line.Number));

    private readonly DateOnly _reference;
    private readonly Interpreter _interpreter;
    private readonly LineScanner _scanner;
    private readonly JournalExport _journal;
    private readonly ConsoleRecords _console;
    private readonly LogClock _clock;
    private readonly ErrorLines _errors = new();
    private readonly EventRuns _events = new();
    private readonly SameSecond _second = new();
    private readonly Dictionary<string, string> _servers = [];

    /// <summary>The writers whose elections a known program reports.</summary>
    private readonly HashSet<string> _known = [];

    private string? _kept = "";
    private bool _isAmbiguous;

    /// <summary>The events of a log without times, with their positions among those of the other logs.</summary>
    private List<LogEvent>? _placed;

    /// <summary>Who wrote the last line that was taken apart.</summary>
    private string _writer = "";

    /// <summary>The place of the present record in its line.</summary>
    private int _part;
    private long _furtherRecords;

    /// <summary>Whether a line so far has shown a leadership.</summary>
    private bool _hasLeader;

    /// <param name="name">The file's name, as the user gave it.</param>
    /// <param name="reference">A day near the incident, for a log without dates.</param>
    public LogFile(string name, DateOnly reference)
    {
        Name = name;
        Recent = new RecentLines(name);
        _reference = reference;
        _clock = new LogClock(reference, Shift);
        _interpreter = new Interpreter(_events.RemovePlain);
        _scanner = new LineScanner(Interpreter.Marks, new IndentedJson(LongestLine, ReadLine).Read);
        _console = new ConsoleRecords(ReadMessage);
        _journal = new JournalExport(_console.Read);
    }

    public string Name { get; }

    /// <summary>The name that the process has by its own account.</summary>
    public string? OwnName { get; private set; }

    public IEnumerable<LogEvent> Events => HasTimes ? _events.All : _placed ?? (TokenClock.CanOrder(_events.All) ? _events.All : []);

    /// <summary>The warnings and errors. One that precedes all times gets the first, and in a log without times its position.</summary>
    public IEnumerable<ErrorRow> Errors => _errors.All.Select(row => row with { Process = NameOf(row.Process) })
        .Select(row => TokenClock.Made(row.Time) && Position(row.Line) is var time ? row with { Time = time, Until = time } : row);

    /// <summary>How many warnings and errors were dropped, because the log has too many different ones.</summary>
    public long DroppedErrors => _errors.Dropped;

    /// <summary>How many events were dropped, because the log has too many.</summary>
    public long Dropped => _events.Dropped;

    /// <summary>The number of lines. Each record of a batch counts as one.</summary>
    public long Lines => _scanner.Lines + _furtherRecords;

    /// <summary>How many lines have a known sentence.</summary>
    public long Recognized { get; private set; }

    public UnknownLines Unknown { get; } = new();

    public RecentLines Recent { get; }

    /// <summary>Whether the file ends in the middle of its compressed content.</summary>
    public bool IsTruncated { get; set; }

    /// <summary>How many lines were longer than <see cref="LongestLine"/>.</summary>
    public int Skipped { get; private set; }

    public bool HasTimes => Pulses.Count > 0;

    /// <summary>Whether the log shows in which order things happened, by its times or by its tokens.</summary>
    public bool IsOrdered => Events.Any() || HasTimes;

    /// <summary>Whether the log says in which zone its times are.</summary>
    public bool HasZone => _clock.HasZone;

    /// <summary>Whether the log says on which day it was written.</summary>
    public bool HasDate => _clock.HasDate;

    public bool HasYear => _clock.HasYear;

    public bool IsNewestFirst => _clock.RunsBackwards;

    /// <summary>The beginning or the end of summer time, if the log went through it and names no zone.</summary>
    public SummerTime? Change => _clock.Change;

    /// <summary>The time of the first line.</summary>
    public TimeSpan Begin => Pulses.Values.Min(pulse => pulse.First);

    /// <summary>The time of the last line.</summary>
    public TimeSpan End => Pulses.Values.Max(pulse => pulse.Last);

    /// <summary>Who wrote the log: by the log's own account, or else by the file's name.</summary>
    public string Owner => OwnName ?? (_isAmbiguous && Folder().Length > 0 ? $"{Folder()}/{Stem()}" : Stem());

    /// <summary>Returns the name by which a process calls itself, where a wrapper calls it by another.</summary>
    public string NameOf(string writer) => writer.Length > 0 ? _servers.GetValueOrDefault(writer, writer) : Owner;

    /// <summary>
    /// Separates the logs of several machines, if they have the same name in different folders. The files of a
    /// rotated log get one owner, whose name may be in the oldest only.
    /// </summary>
    public static void Distinguish(IReadOnlyList<LogFile> files)
    {
        foreach (IGrouping<string, LogFile> same in files.GroupBy(file => file.Stem()))
        {
            bool isAmbiguous = same.Select(file => file.Folder()).Distinct().Count() > 1;
            foreach (LogFile file in same) file._isAmbiguous = isAmbiguous;
        }

        foreach (IEnumerable<LogFile> rotated in files.GroupBy(file => (file.Folder(), file.Stem())))
        {
            string[] names = [.. rotated.Select(file => file.OwnName).OfType<string>().Distinct()];
            foreach (LogFile file in rotated) file.OwnName ??= names is [var only] ? only : null;
        }
    }

    /// <summary>Gives the logs without times one order, by the tokens and terms in all of them.</summary>
    public static void ShareOrder(IReadOnlyList<LogFile> files)
    {
        LogFile[] timeless = [.. files.Where(file => !file.HasTimes && file.IsOrdered)];
        foreach ((LogFile file, List<LogEvent> placed) in timeless.Zip(TokenClock.Order([.. timeless.Select(file => file._events.All)])))
            file._placed = placed;
    }

    /// <summary>When each process of the log had lines. Some logs put the lines of several pods or containers together.</summary>
    public Dictionary<string, Pulse> Pulses { get; } = [];

    /// <summary>Reads the next lines. They must be whole, except the last ones of the file.</summary>
    public void Read(ReadOnlySpan<char> lines)
    {
        _kept = _kept?.Length + lines.Length <= MaxKept ? string.Concat(_kept, lines) : null;
        _scanner.Read(lines);
    }

    /// <summary>Returns this log, but read from its end if it is short and its newest line comes first.</summary>
    public LogFile InOrder()
    {
        if (!IsNewestFirst || _kept is null || Skipped > 0) return this;
        LogFile ordered = new(Name, _reference) { IsTruncated = IsTruncated };
        string[] lines = _kept.Split('\n');
        for (int number = (int)Math.Min(_scanner.Lines, lines.Length); number > 0; number--)
        {
            string line = lines[number - 1].TrimEnd('\r');
            ordered._scanner.Skip();

            // A line without a time may belong to either of its neighbours.
            if (TimeIn(Unwrapper.BehindPod(line)) is not null)
            {
                ordered.ReadMessage(line, -number, matters: true, isContinuation: false);
                continue;
            }

            ordered.Unknown.Add(Name, -number, line);
            ordered.ReadError(line, -number);
        }

        return ordered.Events.Any() ? ordered : this;
    }

    /// <summary>Counts a line that is too long to be read.</summary>
    public void Skip()
    {
        Skipped++;
        _scanner.Skip();
    }

    /// <summary>The name without its folder and what rotation adds.</summary>
    public string Stem() => Ending().Replace(Name[(Name.LastIndexOfAny(['/', '\\']) + 1)..], "");

    /// <summary>The folder in which the file is, without those above it.</summary>
    public string Folder() => Name.Split('/', '\\') is [.., var folder, _] ? folder : "";

    /// <summary>What is behind the name: <c>.log</c>, and what rotation adds.</summary>
    [GeneratedRegex(
        @"(?:\.(?:log|txt|json|jsonl|out|err|journal|export)(?:[.-][\w-]+)*)?(?:\.gz)?$",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Ending();

    private static Stamp? TimeIn(ReadOnlySpan<char> text) =>
        text.StartsWith("{\"") ? TimeFields.In(text) : StampReader.TryRead(text, out Stamp stamp, out _, out _) ? stamp : null;

    private void ReadLine(ReadOnlySpan<char> line, long number, bool matters)
    {
        if (_journal.TryRead(line, number, matters)) return;
        if (OtlpBatch.Has(line) && OtlpBatch.Records(line.ToString()) is { } records)
        {
            for (_part = 0; _part < records.Length; _part++) ReadMessage(records[_part], number, matters: true, isContinuation: false);
            _part = 0;
            _furtherRecords += Math.Max(0, records.Length - 1);
            return;
        }

        // A log that was cut while it was written begins with zeros.
        _console.Read(line.StartsWith('\0') ? line.TrimStart('\0') : line, number, matters);
    }

    private void ReadMessage(ReadOnlySpan<char> line, long number, bool matters, bool isContinuation)
    {
        bool isHarmless = matters && EtcdDialect.IsHarmless(line);
        uint groups = matters && !isHarmless ? Interpreter.Marks.Groups(line) : 0;
        bool isWanted = _interpreter.Wants(line, number, groups & ~Interpreter.ErrorGroup);
        bool mayBeError = (groups & Interpreter.ErrorGroup) != 0 || Levels.HasPriority(line);
        if (_journal.Time is { } time) Beat(time, _journal.Host);
        else if (!isContinuation && (isWanted || mayBeError || !_second.IsSame(line))) ReadTime(line);

        // The error that a line reports precedes the change that the same line may report.
        if (isHarmless) AddError(line, number, Severity.Warning, words: 0);
        else if (!_errors.TryContinue(line, number, _writer) && mayBeError) ReadError(line, number);
        if (isWanted && Read(line, number, isContinuation)) Recognized++;
        else if ((groups & ~Interpreter.ErrorGroup) != 0) Unknown.Add(Name, number, line);
        Recent.Add(line, number);
    }

    private void ReadTime(ReadOnlySpan<char> line)
    {
        ReadOnlySpan<char> text = Unwrapper.BehindPod(line);
        int prefix = line.Length - text.Length;
        Stamp? first = StampReader.TryRead(text, out Stamp stamp, out int begin, out int end) ? stamp : null;
        if (first is not null) _second.Keep(line[..(prefix + end)], prefix + begin);
        Beat(text.StartsWith("{\"") ? TimeFields.In(text) : first, Unwrapper.Writer(line) ?? Unwrapper.Host(text, end));
    }

    /// <summary>Remembers who wrote a line, and that this process was alive at the line's time.</summary>
    private void Beat(Stamp? stamp, string? writer)
    {
        string before = _writer;
        writer = _interpreter.NameOf(writer ?? "");
        _writer = Pulses.Count >= MaxWriters && !Pulses.ContainsKey(writer) ? "" : writer;
        if (stamp is null || _clock.Read(stamp, hasOtherWriter: _writer != before) is not { } time) return;
        if (Pulses.TryGetValue(_writer, out Pulse? pulse)) pulse.Beat(time);
        else Pulses[_writer] = new Pulse(time);
    }

    private void ReadError(ReadOnlySpan<char> line, long number)
    {
        Severity severity = Levels.Of(line);
        if (severity != Severity.None)
            AddError(line, number, severity, UnknownLines.Sentence(line[..Math.Min(line.Length, LogLine.MaxLength)]));
    }

    private void AddError(ReadOnlySpan<char> line, long number, Severity severity, int words)
    {
        TimeSpan time = _clock.Read(stamp: null) ?? TimeSpan.Zero;
        if (!_errors.TryCount(words, _writer, time, number)) _errors.Add(words, _writer, time, Unwrap(line, number), severity);
    }

    private Entry Unwrap(ReadOnlySpan<char> line, long number)
    {
        string text = line.ToString();
        return Unwrapper.Read(new LogLine(Name, number, LogLine.Cut(text)) { Part = _part }, text, _journal.Time, _journal.Host);
    }

    /// <summary>Returns the log's first time, or without times the position of the next event.</summary>
    private TimeSpan Position(LogLine line)
    {
        if (HasTimes || _placed is not [_, ..]) return HasTimes ? Begin : TimeSpan.Zero;
        int at = _placed.BinarySearch(new LogEvent(EventKind.Routine, line), ByLine);
        return _placed[Math.Min(at < 0 ? ~at : at, _placed.Count - 1)].Time;
    }

    private void Shift(TimeSpan by)
    {
        _events.Shift(by);
        _errors.Shift(by);
        foreach (string writer in Pulses.Keys.ToArray()) Pulses[writer] = Pulses[writer].By(time => time + by);
    }

    /// <summary>Returns whether the line was understood.</summary>
    private bool Read(ReadOnlySpan<char> line, long number, bool isContinuation)
    {
        Entry entry = Unwrap(line, number);
        Stamp? stamp = isContinuation ? null : entry.Stamp;
        TimeSpan time = _clock.Read(stamp) ?? TimeSpan.Zero;
        bool isUnderstood = false;
        foreach (LogEvent found in _interpreter.Read(entry, time).Where(found => IsCredible(found, entry.Speaker ?? "")))
        {
            _hasLeader |= found.Kind is EventKind.Led or EventKind.Seen or EventKind.Lost;
            isUnderstood |= !found.IsPlain || IsUnderstood(found);
            OwnName ??= found.Name;
            if (found.Name is { } name && entry.Speaker is { } pod)
            {
                if (found.IsOfReplica && _servers.Count < MaxWriters) _servers.TryAdd(pod, name);
                if (!found.IsOfReplica && name == found.Speaker && Pulses.ContainsKey(pod)) _servers[pod] = name;
            }

            if (EventRuns.MayChangeLeader(found.Kind)) _errors.NoteChange(number);
            if (found.Kind is EventKind.Lost or EventKind.QuorumLost || (EventRuns.MayChangeLeader(found.Kind) && !found.IsOfReplica))
                Recent.Keep(number);
            if (found.Kind != EventKind.Routine) _events.Add(found with { Time = time, Until = time, IsTimeInherited = stamp is null });
        }

        return isUnderstood;
    }

    /// <summary>
    /// A line about a leader is not understood by finding that it also has a word such as "saved". And without a leadership, no
    /// finding would quote a lease that expired.
    /// </summary>
    private bool IsUnderstood(LogEvent plain) => plain.Kind switch
    {
        EventKind.WriteAccepted or EventKind.WriteRefused => plain.Number is not null,
        EventKind.Expired or EventKind.Removed or EventKind.Followed or EventKind.RenewalFailed => _hasLeader,
        _ => true,
    };

    /// <summary>
    /// If a known program reports a writer's elections, its free words are mostly about something else, such as the primary
    /// of a database that it manages.
    /// </summary>
    private bool IsCredible(LogEvent found, string writer)
    {
        bool isRole = found.Kind is EventKind.Led or EventKind.Seen or EventKind.Followed or EventKind.Resigned or EventKind.Expired
            or EventKind.Removed or EventKind.Lost;
        if (isRole && !found.IsPlain && _known.Count < MaxWriters) _known.Add(writer);
        return !(isRole && found is { IsPlain: true, Number: null } and not { Kind: EventKind.Lost, IsMereLock: false }
            && _known.Contains(writer));
    }
}
