using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// An object in an object store that only the leader can write to. It accepts a token if no earlier token was higher,
/// and refuses all others. So a former leader cannot write, even if it still considers itself leader.
/// </summary>
/// <remarks>
/// <para>
/// <b>The rule.</b> The object accepts a token if the token has the fence's scope, and its number is higher than the
/// highest so far, or equal and from the same holder. The highest token is stored in the object itself. So one request
/// to the store replaces the token and the content together, on the condition that nobody else has written since the
/// token was checked.
/// </para>
/// <para>
/// <b>Guarantees.</b> When a call returns, its change is durable as the store defines it. After a
/// <see cref="FenceException"/>, the content is not in the object. After any other exception, also after a
/// cancellation, the change may or may not have happened. It cannot happen after a later change.
/// </para>
/// <para>
/// <b>Other readers</b> find one line of JSON at the beginning of the object, and the content behind it.
/// </para>
/// <para>
/// <b>Requirements.</b> All writers must use the fence. Never delete the object: without it, the fence forgets the
/// highest token. Keep the content small, because a new leader reads and writes it as a whole. The manual shows how to
/// guard large contents, and any number of objects, with one small fenced object.
/// </para>
/// </remarks>
public sealed class FencedObject : IFence
{
    /// <summary>How often an operation tries again because somebody else has written in the meantime.</summary>
    private const int MaxAttempts = 1000;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(20);

    private static readonly ElectionRuntime Machine = ElectionRuntime.Of(time: null);

    private readonly IVersionedObject _stored;

    /// <summary>The writers of <see cref="RecentWrites"/> that have no write in progress; at most as many as ever wrote at once.</summary>
    private readonly ConcurrentStack<string> _idleWriters = new();

    private readonly WriteGaps _gaps = new(Machine.Time);

    private Seen? _last;

    /// <summary>Opens an object that already has a fence. The store is contacted only when you use the object.</summary>
    public FencedObject(IVersionedObject stored)
    {
        ArgumentNullException.ThrowIfNull(stored);
        _stored = stored;
    }

    /// <summary>
    /// Creates an object that accepts the tokens of one election. An existing fence for the same election stays
    /// unchanged. Do this once, by hand or during installation. A program that does it at each start would also create
    /// a new, empty fence after somebody has deleted the old one.
    /// </summary>
    /// <exception cref="FenceException">The object belongs to another election, or is not a fenced object.</exception>
    /// <exception cref="NotSupportedException">The store ignores the condition of a write, does not check it atomically,
    /// or refuses a correct one.</exception>
    public static async Task<FencedObject> ProvisionAsync(
        IVersionedObject stored, string scope, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FencingToken.ThrowIfNotName(scope, nameof(scope));
        FencedObject created = new(stored);
        await created.CreateAsync(scope, cancellationToken);
        FenceStatus status = await created.GetStatusAsync(cancellationToken);
        if (status.Scope != scope)
        {
            throw new FenceException(
                FenceProblem.WrongScope, $"'{stored.Name}' has a fence for the election '{status.Scope}' and cannot also serve '{scope}'.");
        }

        if (status.Highest is not null) return created;
        await new ConditionalWriteProbe(stored, scope).RunAsync(cancellationToken);
        return new FencedObject(stored); // The version that the other one remembers is outdated.
    }

    /// <summary>Returns the fence of a group of partitions. Each partition has an object, which its first raise creates.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="open">
    /// Opens an object in a folder that only this group uses. The name is <c>.fence</c>, or is made from a partition's name,
    /// with at most 129 ASCII letters, digits and <c>-_!</c>.
    /// </param>
    public static GroupFence<FencedObject> ForGroup(string group, Func<string, IVersionedObject> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        FencedObject own = new(open(".fence"));
        return new(group, own, partition => new FencedObject(open(PartitionKey.Of(partition))), ProvisionOneAsync);

        // The store's conditional write is probed once, with the group's own object.
        Task ProvisionOneAsync(FencedObject fenced, string scope, CancellationToken cancellationToken) =>
            fenced == own ? ProvisionAsync(own._stored, scope, cancellationToken) : fenced.CreateAsync(scope, cancellationToken);
    }

    /// <summary>Replaces the content.</summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    /// <exception cref="IOException">The object no longer shows whether the write has landed.</exception>
    public async Task WriteAsync(ReadOnlyMemory<byte> content, FencingToken token, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        string writer = _idleWriters.TryPop(out string? idle) ? idle : RecentWrites.NewId(), write = RecentWrites.NewId();
        // The store compares the version. So the last one that this process has seen is good enough for a first try,
        // and a leader needs one request for each write.
        Seen? last = _last is { } seen && seen.Manifest.Status.Refusal(token) is null ? seen : null;
        RecentWrites? tried = null;
        try
        {
            await ChangeAsync(token, last, Next, cancellationToken);
        }
        catch (FenceException exception)
        {
            FailedWrites.Report(token, exception);
            throw;
        }
        finally
        {
            _idleWriters.Push(writer);
        }

        token.Writes?.Accepted("object", token);
        FailedWrites.OnAccepted(token);

        ObjectManifest? Next(ObjectManifest manifest)
        {
            if (manifest.Recent.Contains(write)) return null;
            // A refusal could be wrong, and another attempt could apply the write twice.
            if (tried is not null && !manifest.Recent.IsCompleteSince(tried)) throw Unknown(manifest);
            tried = manifest.Recent;
            return manifest with { Highest = token, Write = write, Recent = tried.Add(writer, write), Content = content };
        }
    }

    /// <inheritdoc/>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(token);
        return ChangeAsync(
            token, last: null, manifest => manifest.Highest == token ? null : manifest with { Highest = token }, cancellationToken);
    }

    /// <summary>Reads the content. Returns null if nobody has written yet.</summary>
    /// <exception cref="FenceException">The object does not exist, or is not a fenced object.</exception>
    public async Task<byte[]?> ReadAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ObjectManifest manifest = (await LoadAsync(cancellationToken)).Manifest;
        return manifest.Write is null ? null : manifest.Content.ToArray();
    }

    /// <inheritdoc/>
    public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return (await LoadAsync(cancellationToken)).Manifest.Status;
    }

    /// <summary>
    /// Replaces the manifest that was checked, or starts again if somebody else has replaced it first.
    /// </summary>
    /// <param name="token">The token to check.</param>
    /// <param name="last">The manifest that the store probably has; null to query the store.</param>
    /// <param name="change">Returns the next manifest, or null if the change is already there.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    private async Task ChangeAsync(
        FencingToken token, Seen? last, Func<ObjectManifest, ObjectManifest?> change, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        Backoff backoff = new(LongestPause, Machine);
        for (int attempt = 0; ; attempt++)
        {
            await _gaps.WaitAsync(cancellationToken);
            last ??= await LoadAsync(cancellationToken);
            // This comes first: a write whose response was lost has succeeded, even if the next leader has begun since.
            if (change(last.Manifest) is not { } next) return;

            FenceStatus status = last.Manifest.Status;
            if (status.Refusal(token) is { } problem) throw FenceRefusedException.By("object", problem, token, status);
            if (attempt == MaxAttempts) throw Busy();
            long began = Machine.Time.GetTimestamp();
            if (await _stored.TryWriteAsync(next.ToBytes(), last.Version, cancellationToken) is { } version)
            {
                _gaps.Add(began);
                _last = new Seen(next, version);
                return;
            }

            last = null;
            await backoff.PauseAsync(cancellationToken);
        }
    }

    private async Task CreateAsync(string scope, CancellationToken cancellationToken)
    {
        // A store that ignores the condition would replace an existing fence.
        if (await _stored.ReadAsync(cancellationToken) is null)
            await _stored.TryWriteAsync(ObjectManifest.Empty(scope).ToBytes(), expected: null, cancellationToken);
    }

    private async Task<Seen> LoadAsync(CancellationToken cancellationToken)
    {
        VersionedContent found = await _stored.ReadAsync(cancellationToken) ?? throw new FenceException(
            FenceProblem.NotProvisioned,
            $"'{_stored.Name}' does not exist, so it has no fence. Create it once, by hand: FencedObject.ProvisionAsync. If somebody has "
            + "deleted it, first make sure that no old leader runs.");
        if (!ObjectManifest.TryRead(found.Content, out ObjectManifest? manifest, out string problem))
        {
            throw new FenceException(
                FenceProblem.Damaged,
                $"'{_stored.Name}' does not begin with the record of a fence: {problem}. Nothing was written. First make sure that no old "
                + "leader runs, because an earlier version of the object does not know the newest tokens. "
                + "Then restore one, or use another name.");
        }

        return _last = new Seen(manifest!, found.Version);
    }

    private FenceException Busy() => new(
        FenceProblem.Busy,
        $"The store refused each of {MaxAttempts} attempts to write '{_stored.Name}': "
        + "others keep changing it, or the store refuses its own "
        + "version. Nothing was written.");

    private IOException Unknown(ObjectManifest manifest) => new(
        $"The write to '{_stored.Name}' may or may not have landed, and others have replaced the content since. "
        + $"The object no longer shows it, because {RecentWrites.MaxWriters} other writers wrote in the meantime. "
        + $"Its highest token is {manifest.Highest?.ToString() ?? "none"}.");

    /// <summary>What the store had when this process last learned of it.</summary>
    private sealed record Seen(ObjectManifest Manifest, string Version);
}
