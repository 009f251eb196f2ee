using Tenure.Node.Disk;

namespace Tenure.Cli.Processes;

/// <summary>
/// A directory that the operator named. If it cannot be used, the command refuses it like any other wrong argument.
/// </summary>
internal static class NamedDirectory
{
    /// <summary>
    /// Returns the directory's full path. If the directory does not exist, this method creates it and notifies the
    /// operator, who may have mistyped the name.
    /// </summary>
    public static string Provide(string what, string path)
    {
        try
        {
            bool isMissing = !Directory.Exists(path);
            PrivateFiles.CreateDirectory(path);
            if (isMissing) Console.Error.WriteLine($"tenure: created the {what} '{path}', which did not exist");
            return Path.GetFullPath(path);
        }
        catch (Exception exception) when (IsAboutThePath(exception))
        {
            throw Refusal(what, path, exception);
        }
    }

    /// <summary>Whether the file system refuses the path. Errors of the fence itself are a different case.</summary>
    public static bool IsAboutThePath(Exception failure) =>
        failure is IOException and not FenceException or UnauthorizedAccessException;

    public static UsageException Refusal(string what, string path, Exception failure) => new(
        $"cannot use the {what} '{path}': {(File.Exists(path) ? "it is a file" : failure.Message)}");
}
