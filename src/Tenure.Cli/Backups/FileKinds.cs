using Tenure.Node.Recovery;

namespace Tenure.Cli.Backups;

/// <summary>
/// Names what operators mistake for a backup, and the command that takes it. Each result is part of a sentence.
/// </summary>
internal static class FileKinds
{
    /// <summary>How many bytes of a file show its kind.</summary>
    public const int StartLength = 512;

    private const string Import = "copy it with `tenure import URL FILE`";

    private static readonly (byte[] Magic, string Kind, string Unpack)[] Packed =
    [
        ([0x1f, 0x8b], "compressed with gzip", "gzip -dc"),
        ([0x28, 0xb5, 0x2f, 0xfd], "compressed with zstd", "zstd -dc"),
        ([0xfd, .. "7zXZ"u8], "compressed with xz", "xz -dc"),
        ([.. "BZh"u8], "compressed with bzip2", "bzip2 -dc"),
        ([0x04, 0x22, 0x4d, 0x18], "compressed with lz4", "lz4 -dc"),
        ([.. "VEVOVVJFQk"u8], "encoded with base64", "base64 -d <"),
    ];

    public static ReadOnlySpan<byte> Backup => "TENUREBK"u8;

    /// <param name="start">The first bytes of a file that is no backup.</param>
    /// <param name="path">Null for a pipe.</param>
    /// <param name="command">The command that was given the file.</param>
    public static string OfFile(ReadOnlySpan<byte> start, string? path, string command)
    {
        if (start.IsEmpty) return "it is empty";
        if (Backup.StartsWith(start)) return "it is truncated";
        string file = path is null ? "FILE" : Quoted(path);
        foreach ((byte[] magic, string kind, string unpack) in Packed)
        {
            if (start.StartsWith(magic)) return $"it is {kind}; run `{unpack} {file} | {command} -` with the same flags";
        }

        if (Has(start, 257, "ustar"u8)) return $"it is a tar archive; unpack it with `tar -xf {file}`";
        if (Has(start, 0, "PK\x03\x04"u8)) return $"it is a zip archive; unpack it with `unzip {file}`";
        // The first page of a bbolt database.
        if (Has(start, 16, [0xed, 0xda, 0x0c, 0xed]))
            return $"it is an etcd snapshot; run `etcdutl snapshot restore {file}`, start etcd with that directory, {Import}, "
                + "and run `tenure restore FILE --bump-revision 1`";

        string directory = path is null ? "DATA-DIR" : Quoted(Path.GetDirectoryName(Path.GetFullPath(path))!);
        if (Has(start, 0, "TENUREWL"u8)) return $"it is a log segment of a member; {SaveFirst(directory)}";
        if (Has(start, 0, "TENURESN"u8)) return $"it is a snapshot file of a member; {SaveFirst(directory)}";
        return Has(start, 0, [0xff, 0xfe, (byte)'T', 0, (byte)'E', 0])
            ? "it was converted to UTF-16 text, as > does in Windows PowerShell; save it again with `tenure backup URL FILE`"
            : "it does not begin like a backup of tenure";
    }

    public static string OfDirectory(string path)
    {
        if (Directory.Exists(Path.Combine(path, "member", "snap")) || File.Exists(Path.Combine(path, "snap", "db")))
            return $"it is a data directory of etcd; start etcd with it, and {Import}";
        return IsDataDirectory(path)
            ? $"it is the data directory of a member; {SaveFirst(Quoted(path))}"
            : "it is a directory without the data of a member";
    }

    public static bool IsDataDirectory(string path) =>
        Directory.Exists(path) && Directory.EnumerateFiles(path).Any(file => NewCluster.IsData(Path.GetFileName(file)));

    /// <summary>Quotes a path for a shell, if it needs that.</summary>
    public static string Quoted(string path) =>
        path.All(letter => char.IsLetterOrDigit(letter) || "/._-+:".Contains(letter, StringComparison.Ordinal))
            ? path
            : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string SaveFirst(string directory) => $"run `tenure backup {directory} FILE`, and restore that file";

    private static bool Has(ReadOnlySpan<byte> start, int at, ReadOnlySpan<byte> magic) =>
        start.Length > at && start[at..].StartsWith(magic);
}
