using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>The steps between which a crash may happen. Tests stop there.</summary>
internal enum FenceStep
{
    Staged,
    Committed,
    Applied,
}

/// <summary>
/// The work of a fenced directory inside its lock. One rename commits an operation: the new record, with the highest
/// token and the operation, replaces the old one. Before the rename, the new content is stored durably under its own
/// name. After the rename, the operation changes the file that readers see. If a process crashes in between, the next
/// process completes the operation. It can do so because operations are repeatable, and because the stored content
/// stays until the operation is done.
/// </summary>
/// <remarks>
/// <para>
/// A replaced file does not have to be durable when the operation ends: as long as its record is the newest, the stored
/// content either is still there or has become the file. So the next commit waits for this change, together with its
/// own, and not each operation.
/// </para>
/// <para>
/// If the record already has the token, <see cref="Replace"/> needs no new one. So only the first write of a leadership
/// and each appended text wait for a record.
/// </para>
/// <para>
/// The file system can refuse an operation after its commit. It is then withdrawn, because its replay would fail for
/// every later leader. Its token stays, as after a raise.
/// </para>
/// </remarks>
internal sealed class FenceStorage(string directory, IFenceFiles files)
{
    /// <summary>The fence's own folder inside the directory.</summary>
    public const string FolderName = ".fence";

    /// <summary>Unix errors of the disk, which say nothing about one file.</summary>
    private const int InputOutputError = 5, NoSpace = 28;

    private readonly string _folder = Path.Combine(directory, FolderName);
    private readonly string _record = Path.Combine(directory, FolderName, "record");

    /// <summary>
    /// The file that <see cref="Replace"/> writes and renames. It is missing while the name of a replaced file may not be
    /// durable, because the rename that gives this name removes the old one in the same atomic step.
    /// </summary>
    private readonly string _next = Path.Combine(directory, FolderName, "next");

    /// <summary>
    /// The record that this object has last completed or written. While it is the newest, there is nothing to complete.
    /// </summary>
    private FenceRecord? _known;

    /// <summary>The bytes that were read last, and their record. Most writes find the same bytes again.</summary>
    private Tuple<byte[], FenceRecord>? _read;

    /// <summary>Whether what the known record's operation has done is durable, so that nobody will ever repeat it.</summary>
    private bool _isSettled;

    public string LockFile => Path.Combine(_folder, "lock");

    /// <summary>The file that a process locks while it is the next to get the lock.</summary>
    public string TurnFile => Path.Combine(_folder, "turn");

    public bool IsProvisioned => files.FileExists(_record);

    /// <summary>Called at each step. Tests use it to simulate crashes.</summary>
    public Action<FenceStep>? Reached { get; init; }

    /// <summary>Creates the fence's folder and lock files. <see cref="Provision"/> runs inside these locks.</summary>
    public void Prepare()
    {
        files.CreateDirectory(_folder);
        files.CreateFile(LockFile);
        files.CreateFile(TurnFile);
    }

    /// <summary>
    /// Writes the first record, or keeps the existing one: a fence never forgets. While it has accepted no token, it has
    /// nothing to forget, so it can still change to another election.
    /// </summary>
    public FenceRecord Provision(string scope)
    {
        if (!IsProvisioned)
        {
            Commit(new FenceRecord(scope, 0, string.Empty, 0, null));
            files.FlushDirectory(Path.GetDirectoryName(directory) ?? directory);
        }

        FenceRecord record = Load();
        if (record.Scope == scope) return record;
        if (record.Status.Highest is { } highest)
        {
            throw new FenceException(
                FenceProblem.WrongScope,
                $"'{directory}' has a fence for the election '{record.Scope}', which has accepted the token {highest}. "
                + $"So it cannot serve '{scope}': use another directory.");
        }

        Commit(new FenceRecord(scope, 0, string.Empty, record.Sequence + 1, null));
        return Load();
    }

    /// <summary>Reads the record, and completes the operation that it contains.</summary>
    /// <remarks>
    /// If a process was killed, the kernel may know file names that are not on the disk yet. The next process depends
    /// on these names, so it makes them durable first.
    /// </remarks>
    public FenceRecord Load()
    {
        FenceRecord record = ReadRecord();
        if (record == _known && files.FileExists(_next)) return record;
        files.FlushDirectory(_folder);
        files.FlushDirectory(directory);
        if (record.Operation is not null) _ = Apply(record);
        files.CreateFile(_next);
        return Remember(record);
    }

    /// <summary>Accepts a token without changing a file.</summary>
    public void Raise(FenceRecord record, FencingToken token)
    {
        if (record.Status.Highest == token) return;
        FenceRecord next = record.Accept(token, operation: null);
        Commit(next);
        Remember(next);
    }

    /// <summary>Accepts a token and changes a file. After a crash, both have happened or neither.</summary>
    public void Change(FenceRecord record, FencingToken token, FencedOperation operation, ReadOnlyMemory<byte> content)
    {
        if (record.Status.Highest == token && operation.AppendAt is null)
        {
            Replace(Path.Combine(directory, operation.File), content);
            return;
        }

        FenceRecord next = record.Accept(token, operation);
        Commit(next, (StagedFile(next), content));
        Apply(next)?.Throw();
        Remember(next);
    }

    /// <summary>
    /// Reads the record, and does nothing else. This is safe outside the lock, because a record is replaced as a whole.
    /// </summary>
    public FenceRecord ReadRecord()
    {
        byte[] bytes;
        try
        {
            bytes = files.Read(_record);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw NotProvisioned(directory);
        }

        if (_read is { } read && read.Item1.AsSpan().SequenceEqual(bytes)) return read.Item2;
        if (!FenceRecord.TryRead(bytes, out FenceRecord? record, out string problem))
        {
            throw new FenceException(
                FenceProblem.Damaged,
                $"The fence's record '{_record}' is damaged: {problem}. Nothing was written. First make sure that no old leader runs, "
                + "because an older record does not know the newest tokens. Then restore the record from a copy, or delete it and "
                + "provision the fence again.");
        }

        _read = Tuple.Create(bytes, record!);
        return record!;
    }

    /// <param name="directory">The full path of the directory.</param>
    /// <param name="election">The election whose leaders write to the directory; null if it is not known.</param>
    public static FenceException NotProvisioned(string directory, string? election = null) => new(
        FenceProblem.NotProvisioned,
        $"'{directory}' has no fence. Create one once, by hand, with FencedDirectory.ProvisionAsync or: "
        + $"{ProvisionCommand(directory, election)}");

    /// <summary>The command that creates the fence, or changes the election of one that has accepted no token.</summary>
    public static string ProvisionCommand(string directory, string? election) =>
        $"tenure fence provision {ShellWord(directory)} --scope {(election is null ? "ELECTION" : ShellWord(election))}";

    private FenceRecord Remember(FenceRecord record)
    {
        _isSettled = false;
        return _known = record;
    }

    /// <summary>
    /// Replaces a file while the record stays. The rename is the one atomic step. Before it, all that the record's
    /// operation has done must be durable. Otherwise somebody could repeat the operation after a loss of power, and undo
    /// this change. If the process is killed before the last flush, <see cref="_next"/> is missing, and the next process
    /// flushes before it reads.
    /// </summary>
    private void Replace(string file, ReadOnlyMemory<byte> content)
    {
        // The present file may belong to another user, for example to an administrator who has used the command line.
        files.Delete(_next);
        if (_isSettled) files.Write(_next, content.Span);
        else files.Write([(_next, content)], [_folder, directory]);
        _isSettled = true;
        Reached?.Invoke(FenceStep.Staged);
        files.Move(_next, file);
        Reached?.Invoke(FenceStep.Applied);
        files.FlushDirectory(directory);
        files.CreateFile(_next);
    }

    /// <summary>
    /// Replaces the record. Before that, everything must be durable that one of the two records represents: the content
    /// of the new one with its name, and the file that the old one has replaced.
    /// </summary>
    private void Commit(FenceRecord next, params (string Path, ReadOnlyMemory<byte> Content)[] staged)
    {
        string draft = _record + ".next";
        files.Write([(draft, next.ToBytes()), .. staged], [_folder, directory]);
        Reached?.Invoke(FenceStep.Staged);
        files.Move(draft, _record);
        files.FlushDirectory(_folder);
        Reached?.Invoke(FenceStep.Committed);
    }

    /// <summary>
    /// Makes the accepted change; repeating it is safe. An appended text must be durable before its stored content is
    /// deleted.
    /// </summary>
    /// <returns>The file system's refusal, if the change was withdrawn.</returns>
    private ExceptionDispatchInfo? Apply(FenceRecord record)
    {
        FencedOperation operation = record.Operation!;
        string staged = StagedFile(record);
        if (!files.FileExists(staged)) return null;

        string file = Path.Combine(directory, operation.File);
        try
        {
            if (operation.AppendAt is { } offset) files.WriteAt(file, offset, files.Read(staged));
            else files.Move(staged, file);
        }
        // The framework reports a file that is too large as an argument out of range.
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            if (!TryWithdraw(operation, file, staged, exception)) throw;
            return ExceptionDispatchInfo.Capture(exception);
        }

        if (operation.AppendAt is not null)
        {
            files.FlushDirectory(directory);
            files.Delete(staged);
        }

        Reached?.Invoke(FenceStep.Applied);
        return null;
    }

    /// <summary>
    /// A power loss can bring back the stored content of a call that has returned. So a complete append is never cut off, a
    /// failing disk withdraws no replacement, and the content is kept for the operator.
    /// </summary>
    private bool TryWithdraw(FencedOperation operation, string file, string staged, Exception failure)
    {
        if (operation.AppendAt is null && failure.HResult is InputOutputError or NoSpace) return false;
        if (operation.AppendAt is { } offset && files.Length(file) - offset is > 0 and var written)
        {
            if (written >= files.Length(staged)) return false;
            files.Truncate(file, offset);
        }

        files.Move(staged, Path.Combine(_folder, "refused"));
        files.FlushDirectory(_folder);
        return true;
    }

    private static string ShellWord(string text) =>
        text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == Path.DirectorySeparatorChar
            || "/._-+:=@%,".Contains(letter, StringComparison.Ordinal))
            ? text
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string StagedFile(FenceRecord record) => Path.Combine(_folder, $"{record.Sequence}.staged");
}
