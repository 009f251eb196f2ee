namespace Tenure.Node.Disk;

/// <summary>
/// A disk without space, or with a quota that is used up. What was confirmed is safe, so the member can start again as soon
/// as there is space.
/// </summary>
internal static class FullDisk
{
    private const int NoSpaceOnUnix = 28;
    private const int QuotaOnLinux = 122;
    private const int QuotaOnMac = 69;
    private const int FullOnWindows = unchecked((int)0x80070070);
    private const int HandleFullOnWindows = unchecked((int)0x80070027);

    /// <summary>Enough for a segment of the log.</summary>
    private const long Plenty = 64 << 20;

    public static bool IsReasonOf(Exception? failure) => (failure as IOException)?.HResult switch
    {
        NoSpaceOnUnix => !OperatingSystem.IsWindows(),
        QuotaOnLinux => OperatingSystem.IsLinux(),
        QuotaOnMac => OperatingSystem.IsMacOS(),
        FullOnWindows or HandleFullOnWindows => OperatingSystem.IsWindows(),
        _ => false,
    };

    /// <summary>Whether there is enough space again, so that the member does not stop at once.</summary>
    public static bool IsOver(string directory)
    {
        var drive = new DriveInfo(Path.GetFullPath(directory));
        if (drive.AvailableFreeSpace < Math.Min(Plenty, drive.TotalSize / 20)) return false;
        try
        {
            // Free bytes do not help if the inodes are used up.
            File.Create(Path.Combine(directory, "space-check"), bufferSize: 0, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The start reports any other failure.
            return !IsReasonOf(exception);
        }
    }
}
