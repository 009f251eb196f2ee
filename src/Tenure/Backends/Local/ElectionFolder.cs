using System.Runtime.InteropServices;

namespace Tenure.Local;

/// <summary>
/// The folder of one election. A candidate takes the election by linking its finished claim to the next number as a
/// file name. The file system lets only one process do this, and the name appears completely or not at all. So there is
/// no lock that a paused process could hold. The numbers always rise, because the highest claim is never deleted.
/// </summary>
internal sealed partial class ElectionFolder(string directory, string election, IFenceFiles files, bool onlyThisMachine = false)
{
    /// <summary>
    /// The longest path of the directory. A socket's path may have 104 bytes on macOS and 108 on Linux and Windows,
    /// including the zero at the end.
    /// </summary>
    public const int MaxDirectoryBytes = 103 - 8 - LocalNames.MarkLength;

    /// <summary>
    /// How many claims to keep. While files are created and deleted, a directory listing may miss some of them, but it
    /// must not miss all of the highest ones.
    /// </summary>
    private const int Kept = 16;

    private static readonly TimeSpan DraftProbeAge = TimeSpan.FromHours(1);

    private const int AlreadyExists = 17;

    public string Directory => directory;

    public string Election => election;

    public string FullName { get; } = Path.Combine(directory, LocalNames.Folder(election));

    public IFenceFiles Files => files;

    /// <summary>Saves short-lived candidates from reading the list of mounts each time.</summary>
    public DiskCheck? Check { get; init; }

    public string SocketPath(string mark) => Path.Combine(directory, LocalNames.Sockets, mark);

    public string LeasePath(string mark) => Path.Combine(FullName, LocalNames.Lease(mark));

    public string ClaimPath(long number) => Path.Combine(FullName, LocalNames.Claim(number));

    /// <summary>Creates the directory and its folders, accessible only to their owner, and makes their names durable.</summary>
    public void Prepare()
    {
        ThrowIfElsewhere();
        Provide(directory);
        Provide(Path.Combine(directory, LocalNames.Sockets));
        Provide(FullName);
    }

    /// <summary>Refuses a directory that other machines may use too, unless the options say that none does.</summary>
    public void ThrowIfElsewhere()
    {
        if (onlyThisMachine || Check is { HasPassed: true }) return;
        LocalErrors.ThrowIfElsewhere(directory);
        Check?.HasPassed = true;
    }

    /// <summary>Reads the last claim and the end of its lease. The number is 0 if nobody has ever claimed the election.</summary>
    public (long Number, Claim? Claim, TimeSpan? LeaseEnd) Read()
    {
        while (Highest() is var number and not 0)
        {
            if (ReadClaim(number) is { } claim) return (number, claim, LeaseFile.Read(LeasePath(claim.Mark)));
        }

        return (0, null, null);
    }

    /// <summary>Returns the highest claimed number that is visible here.</summary>
    /// <param name="maxNumber">Higher numbers do not count.</param>
    public long Highest(long maxNumber = long.MaxValue)
    {
        try
        {
            return System.IO.Directory.EnumerateFileSystemEntries(FullName)
                .Select(path => LocalNames.ClaimNumber(Path.GetFileName(path))).Where(number => number <= maxNumber).DefaultIfEmpty().Max();
        }
        catch (DirectoryNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>Writes a claim durably. It has no number yet.</summary>
    public void Draft(Claim claim) => files.Write(DraftPath(claim.Mark), claim.ToBytes());

    /// <summary>Links a written claim to a number, durably. Returns false if another candidate has taken the number.</summary>
    /// <exception cref="IOException">A higher number exists. The claims between the two may already be deleted. A
    /// process that slept for so long must not lead with one of their numbers.</exception>
    public bool TryClaim(long number, Claim claim)
    {
        if (!TryLink(DraftPath(claim.Mark), ClaimPath(number))) return false;
        files.FlushDirectory(FullName);
        if (Highest() is var highest && highest != number)
            throw new IOException($"the claim for number {number} of '{election}' came too late: {highest} is already claimed");
        files.Delete(DraftPath(claim.Mark));
        return true;
    }

    /// <summary>Deletes the files that belong to a claim and are useless without it.</summary>
    public void Discard(string mark)
    {
        try
        {
            File.Delete(LeasePath(mark));
            File.Delete(DraftPath(mark));
        }
        catch (DirectoryNotFoundException)
        {
            // Somebody has deleted the directory.
        }
    }

    /// <summary>
    /// Deletes old files below a claimed number, and the files of candidates that were killed while they waited. For an
    /// old draft, it first checks whether its candidate still lives.
    /// </summary>
    public async Task TidyAsync(long number, CancellationToken cancellationToken)
    {
        foreach (string path in System.IO.Directory.EnumerateFiles(FullName))
        {
            string name = Path.GetFileName(path);
            if (LocalNames.ClaimNumber(name) is var old and not 0)
            {
                if (old <= number - Kept && ReadClaim(old) is { } claim) Forget(claim.Mark, path);
            }
            else if (LocalNames.DraftMark(name) is { } mark && File.GetLastWriteTimeUtc(path) < DateTime.UtcNow - DraftProbeAge)
            {
                using LivenessProbe? owner = await LivenessProbe.TryReachAsync(SocketPath(mark), joinsQueue: false, cancellationToken);
                if (owner is null) Forget(mark, path);
            }
        }
    }

    private string DraftPath(string mark) => Path.Combine(FullName, LocalNames.Draft(mark));

    private void Forget(string mark, string path)
    {
        File.Delete(SocketPath(mark));
        Discard(mark);
        File.Delete(path);
    }

    /// <summary>Reads a claim. Returns null if it was deleted in the meantime, which never happens to the last claim.</summary>
    public Claim? ReadClaim(long number)
    {
        string path = ClaimPath(number);
        try
        {
            Claim? claim = Claim.Read(files.Read(path), election, out string problem);
            if (number == long.MaxValue) problem = "it has the highest possible number, so no other can follow";
            return problem.Length == 0 ? claim : throw LocalErrors.Damaged(path, problem);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Creates a folder and its parents, accessible only to their owner, with durable names.</summary>
    public void Provide(string path)
    {
        if (files.DirectoryExists(path)) return;
        string? parent = Path.GetDirectoryName(path);
        if (parent is not null) Provide(parent);
        try
        {
            if (OperatingSystem.IsWindows()) System.IO.Directory.CreateDirectory(path);
            else System.IO.Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw LocalErrors.CannotBeMade(directory, path, exception);
        }

        files.FlushDirectory(parent ?? path);
    }

    /// <summary>Gives a file a second name, but only if that name is free. A rename would replace an existing claim.</summary>
    public static bool TryLink(string file, string name)
    {
        if (OperatingSystem.IsWindows())
        {
            try
            {
                Durable.Move(file, name, replaces: false);
                return true;
            }
            catch (IOException) when (Path.Exists(name))
            {
                return false;
            }
        }

        if (Link(file, name) == 0) return true;
        int error = Marshal.GetLastPInvokeError();
        return error == AlreadyExists
            ? false
            : throw new IOException($"cannot link to '{name}': {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string file, string name);

    internal sealed class DiskCheck
    {
        public bool HasPassed { get; set; }
    }
}
