using System.Globalization;
using System.Text;
using Tenure.Records;

namespace Tenure.Local;

/// <summary>
/// A record in a folder of numbered files, of which the highest counts. As with an election's claims, a writer links a
/// finished draft to the next number, so there is no lock that a paused process could hold. The file's first line is
/// the version, because the numbers start again after a deletion.
/// </summary>
internal sealed class LocalRecord(ElectionFolder election, string key, ElectionRuntime runtime) : IListableRecord
{
    /// <summary>A listing may miss files while others are created and deleted, but it must not miss all.</summary>
    private const int Kept = 4;

    private const string ValueExtension = ".value";
    private const string DraftExtension = ".draft";

    private readonly string _folder = Path.Combine(election.Directory, LocalNames.Record(election.Election, key));
    private readonly IFenceFiles _files = election.Files;
    private bool _isChecked;

    public string Name => $"the record in {_folder}";

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => RunAsync(
        () =>
        {
            VersionedContent? found = ReadLatest().Content;
            // Its writer may not have made the file's name durable yet.
            if (found is not null) _files.FlushDirectory(_folder);
            return found;
        },
        cancellationToken);

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        if (RecordVersion.Parse(expected) is not { } last) return Task.FromResult<string?>(null);
        string version = RecordVersion.Of(Math.Max(last + 1, TokenHistory.NumberOfDate(runtime.Time)));
        byte[] stored = [.. Encoding.ASCII.GetBytes(version + "\n"), .. content.Span];
        return RunAsync(() => TryWrite(stored, expected) ? version : null, cancellationToken);
    }

    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        using FolderWatch watch = new(_folder);
        while (await RunAsync(() => ReadLatest().Content?.Version == version, cancellationToken))
            await watch.ChangedAsync(runtime, cancellationToken);
    }

    public Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<string?>>(
            () =>
            {
                try
                {
                    return [.. LocalNames.ElectionsOf(Directory.EnumerateDirectories(election.Directory), key)];
                }
                catch (DirectoryNotFoundException)
                {
                    return [];
                }
            },
            cancellationToken);

    private Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken) => election.RunAsync(
        runtime,
        () =>
        {
            if (!_isChecked) election.ThrowIfElsewhere();
            _isChecked = true;
            return work();
        },
        cancellationToken);

    /// <summary>
    /// The second comparison comes after the draft exists. Whoever frees the next number later, by deleting an old file
    /// or the folder, deletes this draft first. So a writer that was paused cannot link to a number that was used.
    /// </summary>
    private bool TryWrite(byte[] stored, string? expected)
    {
        (long number, VersionedContent? found) = ReadLatest();
        if (found?.Version != expected) return false;
        election.Provide(_folder);
        string draft = Path.Combine(_folder, $"{number + 1}.{LocalNames.NewMark(runtime.Random)}{DraftExtension}");
        try
        {
            _files.Write(draft, stored);
            (long numberNow, found) = ReadLatest();
            if (numberNow != number || found?.Version != expected || !TryLink(draft, number + 1)) return false;
        }
        finally
        {
            _files.Delete(draft);
        }

        _files.FlushDirectory(_folder);
        DeleteOldFiles(number + 1);
        return true;
    }

    private bool TryLink(string draft, long number)
    {
        try
        {
            return ElectionFolder.TryLink(draft, PathOf(number));
        }
        catch (IOException) when (!_files.FileExists(draft))
        {
            return false;
        }
    }

    /// <summary>
    /// Files are deleted from the lowest number up. So if a file can still be read after the next one was not found, it
    /// was the latest at that moment.
    /// </summary>
    private (long Number, VersionedContent? Content) ReadLatest()
    {
        while (List(ValueExtension).Select(file => file.Number).DefaultIfEmpty().Max() is var number and not 0)
        {
            if (_files.FileExists(PathOf(number + 1))) continue;
            try
            {
                return (number, Parse(_files.Read(PathOf(number))));
            }
            catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
            {
                // A broken symbolic link would be listed for ever.
                if (new FileInfo(PathOf(number)).LinkTarget is not null) throw RecordEnvelope.NotARecord(Name);
            }
        }

        return (0, null);
    }

    private VersionedContent Parse(byte[] file)
    {
        int end = Array.IndexOf(file, (byte)'\n');
        string version = Encoding.ASCII.GetString(file, 0, Math.Max(end, 0));
        return RecordVersion.Parse(version) < long.MaxValue
            ? new VersionedContent(file.AsMemory(end + 1), version)
            : throw RecordEnvelope.NotARecord(Name);
    }

    private void DeleteOldFiles(long latest)
    {
        try
        {
            foreach (var draft in List(DraftExtension).Where(file => file.Number <= latest)) _files.Delete(draft.Path);
            foreach (var old in List(ValueExtension).Where(file => file.Number <= latest - Kept))
                _files.Delete(old.Path);
        }
        catch (Exception exception) when (LocalErrors.Is(exception))
        {
            // Windows cannot delete a file that is open. The write has succeeded, and the next one tries again.
        }
    }

    /// <summary>Returns the files of one kind, from the lowest number.</summary>
    private List<(long Number, string Path)> List(string extension)
    {
        try
        {
            return [.. Directory.EnumerateFiles(_folder, "*" + extension)
                .Select(path => (Number: NumberOf(path), Path: path))
                .Where(file => file.Number > 0 && (extension == DraftExtension || file.Path == PathOf(file.Number)))
                .OrderBy(file => file.Number)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private string PathOf(long number) => Path.Combine(_folder, $"{number}{ValueExtension}");

    private static long NumberOf(string path) =>
        long.TryParse(Path.GetFileName(path).Split('.')[0], CultureInfo.InvariantCulture, out long number) ? number : 0;
}
