using System.Text;
using Tenure.Simulator.Disk;

namespace Tenure.Simulator.CrashPoints.Fences;

/// <summary>
/// A process that enters a fence, completes what another process has left, and changes files with rising tokens. A
/// crash is possible between any two disk operations.
/// </summary>
internal sealed class FenceLife
{
    /// <summary>
    /// The changes, one after the other. A new token or an appended text needs a new record. A file that is replaced with
    /// the last token does not.
    /// </summary>
    private static readonly Step[] Steps =
    [
        new(FenceContents.ReportName, Appends: false, HasNewToken: false),
        new(FenceContents.LogName, Appends: true, HasNewToken: true),
        new(FenceContents.LogName, Appends: false, HasNewToken: false),
        new(FenceContents.ReportName, Appends: false, HasNewToken: true),
        new(FenceContents.ReportName, Appends: false, HasNewToken: false),
        new(FenceContents.LogName, Appends: true, HasNewToken: false),
        new(File: null, Appends: false, HasNewToken: true),
        new(FenceContents.ReportName, Appends: false, HasNewToken: false),
    ];

    private readonly SimulatedDisk _disk;
    private readonly List<FenceCrashPoint>? _points;
    private readonly DiskFenceFiles _files;
    private readonly FenceStorage _storage;
    private FenceContents[] _allowed;

    /// <summary>The disk before the present change, for processes that know the fence from then.</summary>
    private SimulatedDisk? _before;

    /// <param name="disk">The disk. This life changes it.</param>
    /// <param name="known">The disk as it was when this process last used the fence; null for a new process.</param>
    /// <param name="allowed">The states that the process may find.</param>
    /// <param name="points">A list for the crash points, or null if nobody needs them.</param>
    public FenceLife(SimulatedDisk disk, SimulatedDisk? known, FenceContents[] allowed, List<FenceCrashPoint>? points)
    {
        (_disk, _allowed, _points) = (disk, allowed, points);
        _files = new DiskFenceFiles(known?.Copy(MinChoices.Instance) ?? disk);
        _storage = new FenceStorage(FenceContents.Folder, _files);
        if (known is not null) _storage.Load();
        _files.Disk = disk;
        if (points is not null) disk.Done = Note;
    }

    /// <summary>The number of changes that a life can make.</summary>
    public static int MaxChanges => Steps.Length;

    /// <summary>Enters the fence, and changes its files this many times.</summary>
    /// <returns>The error, or null.</returns>
    public string? Run(int changes)
    {
        try
        {
            FenceContents here = Enter();
            for (int change = 0; change < changes; change++) here = Change(here, change);
            return null;
        }
        catch (FenceException exception)
        {
            return $"The fence does not open: {exception.Message}";
        }
    }

    /// <summary>
    /// Enters the fence. Other processes may rely on its state from now on, so it must still be there after the next
    /// crash.
    /// </summary>
    private FenceContents Enter()
    {
        if (!_storage.IsProvisioned && _allowed.Contains(FenceContents.Nothing))
        {
            var first = new FenceContents(0, "", "");
            _allowed = [FenceContents.Nothing, first];
            _storage.Prepare();
            _storage.Provision(FenceContents.Scope);
            _allowed = [first];
        }

        var found = FenceContents.Of(_storage.Load(), _files);
        if (!_allowed.Contains(found))
            throw new FenceException(FenceProblem.Damaged, $"found {found} instead of {string.Join(" or ", (object[])_allowed)}");
        _allowed = [found];
        return found;
    }

    private FenceContents Change(FenceContents here, int change)
    {
        if (_points is not null) _before = _disk.Copy(MinChoices.Instance);
        Step step = Steps[change];
        FenceRecord record = _storage.Load();
        var token = FencingToken.Create(FenceContents.Scope, Math.Max(1, here.Highest + (step.HasNewToken ? 1 : 0)), "w");
        string text = $"{token.Number}.{change}" + new string('x', change * 400);
        FenceContents next = here with { Highest = token.Number };
        if (step.File == FenceContents.ReportName) next = next with { Report = text };
        if (step.File == FenceContents.LogName) next = next with { Log = step.Appends ? here.Log + text : text };
        _allowed = [here, next];
        if (step.File is null) _storage.Raise(record, token);
        else _storage.Change(
            record,
            token,
            new FencedOperation(step.File, step.Appends ? Length(step.File) : null),
            Encoding.UTF8.GetBytes(text));
        _allowed = [next];
        return next;
    }

    private long Length(string file) => _files.Length(Path.Combine(FenceContents.Folder, file));

    private void Note(DiskOperation operation)
    {
        if (operation.Changes) _points!.Add(new FenceCrashPoint(_disk.Copy(MinChoices.Instance), _before, _allowed, operation.ToString()));
    }

    /// <param name="File">The changed file; null if only a token is shown.</param>
    /// <param name="Appends">Whether the text is appended, or replaces the file.</param>
    /// <param name="HasNewToken">Whether the token is higher than the last one.</param>
    private sealed record Step(string? File, bool Appends, bool HasNewToken);
}

/// <summary>A moment at which the process or the machine may crash.</summary>
/// <param name="Disk">The disk at that moment.</param>
/// <param name="Before">The disk before the change that the crash interrupts; null if the process was still entering.</param>
/// <param name="Allowed">The states that the next process may find.</param>
/// <param name="After">The last operation before the crash.</param>
internal sealed record FenceCrashPoint(SimulatedDisk Disk, SimulatedDisk? Before, FenceContents[] Allowed, string After);
