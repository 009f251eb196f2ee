namespace Tenure;

/// <summary>
/// Marks the candidates of a process that may stop at a breakpoint: <c>laptop-4711~debug-0123456789ab</c>. The process locks a
/// file of that name while it lives. Unlike a process id, that cannot be confused with a process of another machine or container.
/// </summary>
internal static class DebugMark
{
    private const string Prefix = "~debug-";
    private const int IdLength = 12;

    private static readonly Lazy<(string Id, FileStream? Lock)> OfProcess = new(Create);

    public static string Own => Prefix + OfProcess.Value.Id;

    public static bool IsIn(string? candidate) => IdIn(candidate) is not null;

    /// <summary>Returns null if this machine does not know the candidate's process.</summary>
    public static bool? IsAlive(string candidate) => IdIn(candidate) is { } id ? IsLocked(PathOf(id)) : null;

    private static string PathOf(string id) => Path.Combine(Path.GetTempPath(), $"tenure{Prefix}{id}");

    private static string? IdIn(string? candidate)
    {
        int at = candidate?.LastIndexOf(Prefix, StringComparison.Ordinal) ?? -1;
        if (at < 0 || candidate!.Length < at + Prefix.Length + IdLength) return null;
        string id = candidate.Substring(at + Prefix.Length, IdLength);
        return id.All(char.IsAsciiHexDigitLower) ? id : null;
    }

    private static (string, FileStream?) Create()
    {
        string id = Guid.NewGuid().ToString("N")[..IdLength];
        try
        {
            FileStream file = new(PathOf(id), FileMode.CreateNew, FileAccess.Write, FileShare.None);
            if (!CanLock(file.Name)) return (id, file);

            // Where locks have no effect, the file would say that this process has ended.
            file.Dispose();
            File.Delete(PathOf(id));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Without the file, others treat this process like one of another machine.
        }

        return (id, null);
    }

    private static bool? IsLocked(string path)
    {
        try
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            // This process may have been configured to ignore locks.
            return CanLock(path) ? null : false;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return null;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static bool CanLock(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
