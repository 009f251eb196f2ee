using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>
/// The fence of a group in a store where each partition has an ordinary fence: a directory, an object or a key. Get one from
/// the <c>ForGroup</c> method of that fence's class, and write through <see cref="For"/>.
/// </summary>
/// <remarks>
/// Only the group's own fence is provisioned by hand. Its scope is the group's name and a slash. While it exists, the first
/// raise of a partition creates that partition's fence. A write never does.
/// </remarks>
/// <typeparam name="TFence">The fence of one partition.</typeparam>
public sealed class GroupFence<TFence> : IGroupFence, IReportingGroupFence
    where TFence : class, IFence
{
    private readonly TFence _own;
    private readonly Func<string, TFence> _open;
    private readonly Func<TFence, string, CancellationToken, Task> _provision;

    /// <summary>An entry lives as long as its token object, so nothing is left of a partition that has moved away.</summary>
    /// <remarks>With the type parameter as its value, the table would cause a warning in each native program.</remarks>
    private readonly ConditionalWeakTable<FencingToken, IFence> _opened = [];

    /// <summary>A number that the group's own fence is known to have reached.</summary>
    private long _recorded;

    /// <summary>Makes the fence of a group from a fence of your own.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="own">The group's own fence. It guards nothing, and keeps the highest number of any partition.</param>
    /// <param name="open">Opens the fence of a partition, given its number or name. Until that fence is provisioned, its
    /// methods must report <see cref="FenceProblem.NotProvisioned"/>.</param>
    /// <param name="provision">Creates a fence for a scope. An existing fence must stay unchanged.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    public GroupFence(string group, TFence own, Func<string, TFence> open, Func<TFence, string, CancellationToken, Task> provision)
    {
        FencingToken.ThrowIfNotName(group, nameof(group));
        ArgumentNullException.ThrowIfNull(own);
        ArgumentNullException.ThrowIfNull(open);
        ArgumentNullException.ThrowIfNull(provision);
        Group = group;
        _own = own;
        _open = open;
        _provision = provision;
    }

    /// <summary>The group's name.</summary>
    public string Group { get; }

    /// <summary>Reads the fences directly, if the store can list them. The group's own fence is then never written.</summary>
    internal IPartitionIndex? Index { get; init; }

    private string OwnScope => GroupScope.Of(Group, "");

    /// <summary>
    /// Creates the group's fence. An existing fence stays unchanged. Do this once, by hand or during installation. A program
    /// that does it at each start would also create a new, empty fence after somebody has deleted the old one.
    /// </summary>
    /// <exception cref="FenceException">The place has the fence of another group or of an election.</exception>
    public Task ProvisionAsync(CancellationToken cancellationToken = default) => _provision(_own, OwnScope, cancellationToken);

    /// <summary>Returns the fence of the token's partition. It is the same object for the same token object.</summary>
    /// <exception cref="FenceRefusedException">The token is not that of a partition of this group.</exception>
    public TFence For(FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        return (TFence)(_opened.TryGetValue(token, out IFence? known) ? known : _opened.GetOrAdd(token, Open(token)));
    }

    /// <summary>Returns the fence of a partition, for a reader without a token.</summary>
    /// <param name="partition">The partition's number or name, without the group's name.</param>
    /// <exception cref="ArgumentException">The text cannot name a partition.</exception>
    public TFence ForPartition(string partition)
    {
        _ = GroupScope.OfChecked(Group, partition);
        return _open(partition);
    }

    /// <inheritdoc/>
    public async Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        if (!GroupScope.Contains(Group, token.Scope)) throw Foreign(token);
        if (token.Number > Volatile.Read(ref _recorded)) await RecordAsync(token, cancellationToken);
        await RaisePartitionAsync(token, cancellationToken);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">Two tokens are for the same partition.</exception>
    public async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ConcurrentQueue<FenceRefusedException> refused = [];
        await RaiseEachAsync(tokens, Collect, cancellationToken);
        return [.. refused];

        void Collect(FencingToken token, Exception? failure)
        {
            if (failure is FenceRefusedException refusal) refused.Enqueue(refusal);
            else if (failure is not null) ExceptionDispatchInfo.Throw(failure);
        }
    }

    async Task<IReadOnlyList<FenceRefusedException>> IReportingGroupFence.RaiseAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress progress, CancellationToken cancellationToken)
    {
        await RaiseEachAsync(tokens, progress, cancellationToken);
        return [];
    }

    /// <inheritdoc/>
    public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FenceStatus own = await ReadOwnAsync(cancellationToken);
        return new FenceStatus(Group, Index is null ? own.Highest : await Index.FindHighestAsync());
    }

    /// <inheritdoc/>
    public async Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        string scope = GroupScope.OfChecked(Group, partition);
        try
        {
            return Index?.Read(partition) ?? await _open(partition).GetStatusAsync(cancellationToken);
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned)
        {
            await ReadOwnAsync(cancellationToken);
            return new FenceStatus(scope, Highest: null);
        }
    }

    private TFence Open(FencingToken token) => _open(GroupScope.PartitionOf(Group, token.Scope) ?? throw Foreign(token));

    private FenceRefusedException Foreign(FencingToken token) => GroupScope.RefuseForeign("group", Group, token);

    private async Task RaiseEachAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress progress, CancellationToken cancellationToken)
    {
        GroupScope.ThrowIfRepeated(tokens);
        if (tokens.Where(token => GroupScope.Contains(Group, token.Scope)).MaxBy(token => token.Number) is { } highest)
            await RecordAsync(highest, cancellationToken);
        await TimedRaise.ForEachAsync(tokens, RaiseAndReportAsync, ElectionRuntime.Of(time: null));

        async Task RaiseAndReportAsync(FencingToken token) =>
            progress(token, await TryRaisePartitionAsync(token, cancellationToken));
    }

    /// <summary>Returns the failure, or null.</summary>
    private async Task<Exception?> TryRaisePartitionAsync(FencingToken token, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            await RaisePartitionAsync(token, cancellationToken);
            return null;
        }
        catch (FenceException exception)
        {
            return exception as FenceRefusedException
                ?? new(exception.Problem, token, new FenceStatus(token.Scope, Highest: null), exception.Message);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            return exception;
        }
    }

    private async Task RaisePartitionAsync(FencingToken token, CancellationToken cancellationToken)
    {
        TFence fence = _opened.TryGetValue(token, out IFence? known) ? (TFence)known : Open(token);
        try
        {
            await fence.RaiseAsync(token, cancellationToken);
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned)
        {
            await ReadOwnAsync(cancellationToken);
            await _provision(fence, token.Scope, cancellationToken);
            await fence.RaiseAsync(token, cancellationToken);
        }
    }

    /// <summary>Checks that the group's own fence exists, and lets it keep the number.</summary>
    private async Task RecordAsync(FencingToken token, CancellationToken cancellationToken)
    {
        FenceStatus own = await ReadOwnAsync(cancellationToken);
        try
        {
            if (Index is null && token.Number > (own.Highest?.Number ?? 0))
                await _own.RaiseAsync(FencingToken.Create(OwnScope, token.Number, token.Holder), cancellationToken);
        }
        catch (FenceRefusedException)
        {
            // Another member has just recorded a number that is at least as high.
        }

        Volatile.Write(ref _recorded, token.Number);
    }

    private async Task<FenceStatus> ReadOwnAsync(CancellationToken cancellationToken)
    {
        try
        {
            FenceStatus own = Index?.Read(partition: null) ?? await _own.GetStatusAsync(cancellationToken);
            return own.Scope == OwnScope
                ? own
                : throw new FenceException(
                    FenceProblem.WrongScope, $"The place of the fence of the group '{Group}' has a fence for '{own.Scope}'. Use another.");
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned)
        {
            throw new FenceException(
                FenceProblem.NotProvisioned,
                $"The group '{Group}' has no fence. "
                + $"Create it once, by hand: {typeof(TFence).DisplayName()}.ForGroup(...).ProvisionAsync().",
                exception);
        }
    }
}
