namespace Tenure;

/// <summary>
/// The file operations that a crash-safe directory needs: locks that report an error if they do not work, durable
/// names, and files that appear completely or not at all. Production code uses <see cref="DurableFiles"/>; a simulator
/// has its own implementation.
/// </summary>
internal interface IFenceFiles
{
    /// <summary>
    /// Takes the exclusive lock of a file. Returns null if this process or another one holds it. Disposing of the
    /// result releases the lock, and so does the end of the process, even after a crash.
    /// </summary>
    /// <exception cref="FileNotFoundException">The file does not exist. If the directory does not exist, the exception
    /// is a <see cref="DirectoryNotFoundException"/>.</exception>
    IDisposable? TryLock(string path);

    bool FileExists(string path);

    bool DirectoryExists(string path);

    void CreateDirectory(string path);

    /// <summary>Creates an empty file. An existing file stays unchanged.</summary>
    void CreateFile(string path);

    /// <exception cref="FileNotFoundException">The file does not exist. If the directory does not exist, the exception
    /// is a <see cref="DirectoryNotFoundException"/>.</exception>
    byte[] Read(string path);

    /// <summary>The length of a file; 0 if it does not exist.</summary>
    long Length(string path);

    /// <summary>Throws what <see cref="WriteAt"/> would throw if the file exists and cannot be opened for writing.</summary>
    void ThrowIfNotWritable(string path);

    /// <summary>
    /// Writes a file completely, new or existing, and waits until its content is durable. Its name may not be durable
    /// yet.
    /// </summary>
    void Write(string path, ReadOnlySpan<byte> content);

    /// <summary>
    /// Writes files completely, new or existing, and waits until their content and all names in the directories are
    /// durable. It waits for all of them at once, because a disk makes several changes durable as fast as one.
    /// </summary>
    void Write(IReadOnlyList<(string Path, ReadOnlyMemory<byte> Content)> contents, IReadOnlyList<string> directories);

    /// <summary>Writes at an offset of a file, creates the file if necessary, and waits until the content is durable.</summary>
    void WriteAt(string path, long offset, ReadOnlySpan<byte> content);

    /// <summary>Shortens a file, and waits until its length is durable.</summary>
    void Truncate(string path, long length);

    /// <summary>Renames a file in one step, and replaces any file that has the new name.</summary>
    void Move(string from, string to);

    void Delete(string path);

    /// <summary>Waits until all changes of names in a directory are durable: created, renamed and deleted files.</summary>
    void FlushDirectory(string path);
}
