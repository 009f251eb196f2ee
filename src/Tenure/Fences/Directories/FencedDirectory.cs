using Tenure.Local;

namespace Tenure;

/// <summary>
/// A directory that only the leader can write to. It accepts a token if no earlier token was higher, and refuses all
/// others. So a former leader cannot write, even if it still considers itself leader.
/// </summary>
/// <remarks>
/// <para>
/// <b>The rule.</b> The directory accepts a token if the token has the fence's scope, and its number is higher than the
/// highest so far, or equal and from the same holder. The highest token and the change of the file are stored in one
/// atomic step. After a crash or a power failure, either both have happened or neither.
/// </para>
/// <para>
/// <b>Guarantees.</b> When a call returns, its change is durable. If a call throws <see cref="FenceException"/> or
/// <see cref="OperationCanceledException"/>, it has written nothing. After any other exception the change may or may
/// not have happened; the next call, by any process, settles this before it does anything else. A read through this
/// class sees every change that returned before the read began.
/// </para>
/// <para>
/// <b>Other readers</b> may open the files directly. A file that was written with <see cref="WriteAsync"/> always has
/// one complete content, and changes in the order in which the fence accepted the writes. A file that was appended to
/// grows, and its last record may be incomplete for a moment. After a crash, readers may see the last accepted change
/// only after the next call.
/// </para>
/// <para>
/// <b>Requirements.</b> The directory must be on a disk of this machine, with atomic renames and a <c>flock</c> that
/// works across processes. On a network file system, a machine may see the writes of another machine late, and could
/// undo them; see <see cref="FencedDirectoryOptions.OnlyThisMachine"/>. All writers must use the fence, because it
/// cannot stop a plain <c>cp</c>. Never delete the folder <c>.fence</c>: without it, the fence forgets the highest
/// token.
/// </para>
/// </remarks>
public sealed class FencedDirectory : IFence
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(20);

    private readonly IFenceFiles _files;
    private readonly FenceStorage _storage;
    private readonly FencedDirectoryOptions _options;
    private readonly ElectionRuntime _runtime;

    private FencedDirectory(string path, IFenceFiles files, FenceStorage storage, FencedDirectoryOptions options, ElectionRuntime runtime)
    {
        Path = path;
        _files = files;
        _storage = storage;
        _options = options;
        _runtime = runtime;
    }

    /// <summary>The directory's full path.</summary>
    public string Path { get; }

    /// <summary>
    /// Creates a fence for the tokens of one election, and the directory if it does not exist. An existing fence for
    /// the same election stays unchanged. One for another election changes to this one if it has accepted no token yet.
    /// Do this once, by hand or during installation. A program that does it at each start would also create a new,
    /// empty fence after somebody has deleted the old one.
    /// </summary>
    /// <param name="path">The directory.</param>
    /// <param name="scope">The election's name, as in <c>AddLeaderElection</c>. The directory may have another name.</param>
    /// <param name="options">How to use the directory.</param>
    /// <param name="cancellationToken">Stops the wait for the directory's lock.</param>
    /// <exception cref="FenceException">The directory has a fence that has accepted tokens of another election, its
    /// record is damaged, it is locked for too long, or other machines may use it, too.</exception>
    public static async Task<FencedDirectory> ProvisionAsync(
        string path, string scope, FencedDirectoryOptions? options = null, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FencingToken.ThrowIfNotName(scope, nameof(scope));
        FencedDirectory directory = Create(path, options);
        directory.ThrowIfShared();
        await directory.CreateFenceAsync(scope, cancellationToken);
        return directory;
    }

    /// <summary>
    /// Returns the fence of a group of partitions. Each partition has a fenced subdirectory, which its first raise creates.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="path">The group's directory. Provisioning creates it.</param>
    /// <param name="options">How to use the directories.</param>
    public static GroupFence<FencedDirectory> ForGroup(string group, string path, FencedDirectoryOptions? options = null)
    {
        FencedDirectory own = Create(path, options);
        PartitionDirectories partitions = new(own, options);
        return new(group, own, partitions.Open, ProvisionOneAsync) { Index = partitions };

        Task ProvisionOneAsync(FencedDirectory directory, string scope, CancellationToken cancellationToken) => directory == own
            ? ProvisionAsync(own.Path, scope, options, cancellationToken)
            : directory.CreateFenceAsync(scope, cancellationToken);
    }

    /// <summary>Opens a directory that already has a fence.</summary>
    /// <exception cref="FenceException">The directory has no fence.</exception>
    public static FencedDirectory Open(string path, FencedDirectoryOptions? options = null)
    {
        FencedDirectory directory = Create(path, options);
        return directory.IsProvisioned ? directory : throw FenceStorage.NotProvisioned(directory.Path);
    }

    /// <summary>Whether the directory has a fence.</summary>
    internal bool IsProvisioned => _storage.IsProvisioned;

    /// <summary>
    /// Reads the fence's state without waiting for the lock. A process that was stopped while it wrote may hold the lock
    /// for a long time.
    /// </summary>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    internal FenceStatus Peek() => _storage.ReadRecord().Status;

    /// <summary>Replaces a file, or creates it. Either way, it has the owner and the permissions of a new file.</summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    public Task WriteAsync(
        string fileName, ReadOnlyMemory<byte> content, FencingToken token, CancellationToken cancellationToken = default)
    {
        FencedFileName.ThrowIfInvalid(fileName);
        return EnterAsync(token, record => Change(record, token, new(fileName, AppendAt: null), content), cancellationToken);
    }

    /// <summary>Appends to a file, or creates it.</summary>
    /// <inheritdoc cref="WriteAsync" path="/exception"/>
    public Task AppendAsync(
        string fileName, ReadOnlyMemory<byte> content, FencingToken token, CancellationToken cancellationToken = default)
    {
        FencedFileName.ThrowIfInvalid(fileName);
        return EnterAsync(token, record => Change(record, token, new(fileName, Length(fileName)), content), cancellationToken);
    }

    /// <inheritdoc/>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) =>
        EnterAsync(token, record => _storage.Raise(record, token), cancellationToken);

    /// <summary>Reads a file, including the last accepted change.</summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    public Task<byte[]> ReadAsync(string fileName, CancellationToken cancellationToken = default)
    {
        FencedFileName.ThrowIfInvalid(fileName);
        return EnterAsync(
            () =>
            {
                _storage.Load();
                return _files.Read(FullName(fileName));
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        EnterAsync(() => _storage.Load().Status, cancellationToken);

    internal static FencedDirectory Create(string path, FencedDirectoryOptions? options, Action<FenceStep>? reached = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        string full = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));
        options ??= new FencedDirectoryOptions();
        return On(DurableFiles.Instance, full, options, ElectionRuntime.Of(options.TimeProvider), reached);
    }

    /// <summary>Opens a directory on any file system. The path must already be a full path.</summary>
    internal static FencedDirectory On(
        IFenceFiles files, string path, FencedDirectoryOptions options, ElectionRuntime runtime, Action<FenceStep>? reached = null) =>
        new(path, files, new FenceStorage(path, files) { Reached = reached }, options, runtime);

    private Task<FenceRecord> CreateFenceAsync(string scope, CancellationToken cancellationToken)
    {
        _storage.Prepare();
        return EnterAsync(() => _storage.Provision(scope), cancellationToken);
    }

    private string FullName(string fileName) => System.IO.Path.Combine(Path, fileName);

    private long Length(string fileName) => _files.Length(FullName(fileName));

    private void Change(FenceRecord record, FencingToken token, FencedOperation operation, ReadOnlyMemory<byte> content)
    {
        // A refusal before the commit leaves the token unchanged, too.
        if (_files.DirectoryExists(FullName(operation.File))) throw new IOException($"'{operation.File}' is a directory.");
        // On Windows, a reader also keeps a file from being replaced. Only a token's first replacement has a commit.
        bool mayBeBlocked = operation.AppendAt is not null || (OperatingSystem.IsWindows() && record.Status.Highest != token);
        if (mayBeBlocked) _files.ThrowIfNotWritable(FullName(operation.File));
        _storage.Change(record, token, operation, content);
        token.Writes?.Accepted("directory", token);
    }

    private async Task EnterAsync(FencingToken token, Action<FenceRecord> accepted, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        try
        {
            await EnterAsync(CheckAndChange, cancellationToken);
            FailedWrites.OnAccepted(token);
        }
        catch (FenceException exception)
        {
            FailedWrites.Report(token, exception);
            throw;
        }

        bool CheckAndChange()
        {
            FenceRecord record = _storage.Load();
            if (record.Status.Refusal(token) is { } problem)
                throw FenceRefusedException.By("directory", problem, token, record.Status);
            accepted(record);
            return true;
        }
    }

    /// <summary>
    /// Runs the section while no other process is inside. Once the section has begun, it cannot be cancelled, so its
    /// result is always known. It runs in the background, because flushing a file blocks.
    /// </summary>
    private async Task<T> EnterAsync<T>(Func<T> section, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        using IDisposable gate = await LockAsync(cancellationToken);
        return await _runtime.RunBlocking(section);
    }

    /// <summary>
    /// Takes the lock. The next process in line holds the turn, so a process that writes without a pause cannot always
    /// overtake it. Otherwise a former leader could keep the new one out.
    /// </summary>
    private async Task<IDisposable> LockAsync(CancellationToken cancellationToken)
    {
        long began = _runtime.Time.GetTimestamp();
        using IDisposable turn = await LockAsync(_storage.TurnFile, began, cancellationToken);
        return await LockAsync(_storage.LockFile, began, cancellationToken);
    }

    private async Task<IDisposable> LockAsync(string file, long began, CancellationToken cancellationToken)
    {
        TimeProvider time = _runtime.Time;
        for (TimeSpan pause = TimeSpan.FromMilliseconds(1); ; pause = pause < LongestPause ? pause * 2 : LongestPause)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (TryLock(file) is { } gate) return gate;
            if (time.GetElapsedTime(began) >= _options.LockTimeout) throw Busy();
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private IDisposable? TryLock(string file)
    {
        try
        {
            return _files.TryLock(file);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw FenceStorage.NotProvisioned(Path);
        }
    }

    /// <summary>
    /// Refuses to create a fence on a shared disk. An existing fence stays usable, because whoever created it may know
    /// that only one machine writes to it.
    /// </summary>
    private void ThrowIfShared()
    {
        if (_options.OnlyThisMachine || IsProvisioned || MachineDisk.SharedKind(Path) is not { } kind) return;
        throw new FenceException(
            FenceProblem.SharedDisk,
            $"'{Path}' is on a file system ({kind}) that may not be a disk of this machine. "
            + "A fence must be on a local disk: another machine could see late what was "
            + "written, and undo it. If no other machine uses the directory, set "
            + $"{nameof(FencedDirectoryOptions.OnlyThisMachine)}, or --only-this-machine.");
    }

    private FenceException Busy() => new(
        FenceProblem.Busy,
        $"'{Path}' has been locked for {_options.LockTimeout.TotalSeconds:0.###} s, probably because a process was stopped while it "
        + "wrote. Resume or terminate that process to release the lock. Nothing was written.");
}
