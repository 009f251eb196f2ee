namespace Tenure;

/// <summary>
/// A fence for data in the memory of one process. It forgets the highest token when the process ends, as the data does.
/// For data that outlives the process, use a fence that is stored with the data.
/// </summary>
/// <example>
/// <code>
/// using (fence.Enter(token)) prices[product] = price;
/// </code>
/// </example>
public sealed class MemoryFence : IFence
{
    private readonly Lock _gate = new();
    private FenceStatus _status;

    /// <param name="scope">The election whose tokens the fence accepts.</param>
    public MemoryFence(string scope)
    {
        FencingToken.ThrowIfNotName(scope, nameof(scope));
        _status = new FenceStatus(scope, Highest: null);
    }

    internal FenceStatus Status
    {
        get
        {
            lock (_gate) return _status;
        }
    }

    /// <summary>Returns the fence of a group of partitions. It needs no provisioning.</summary>
    /// <param name="group">The group's name.</param>
    public static GroupFence<MemoryFence> ForGroup(string group)
    {
        FencingToken.ThrowIfNotName(group, nameof(group));
        MemoryPartitions partitions = new(group);
        MemoryFence own = new(GroupScope.Of(group, ""));
        return new(group, own, partitions.Open, (_, _, _) => Task.CompletedTask) { Index = partitions };
    }

    /// <summary>
    /// Lets the caller change the data if the fence accepts the token. The fence accepts no other token until the
    /// caller disposes of the result, so keep the change short. The compiler refuses an <c>await</c> in it.
    /// </summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public Lock.Scope Enter(FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        Lock.Scope change = _gate.EnterScope();
        FenceStatus status = _status;
        if (status.Refusal(token) is { } problem)
        {
            change.Dispose();
            throw FenceRefusedException.By("memory", problem, token, status);
        }

        if (status.Highest is not { } highest || token.Number > highest.Number) Raise(status, token);
        return change;
    }

    /// <summary>Only a token's first change is logged, because a change takes less time than a read of the log.</summary>
    private void Raise(FenceStatus status, FencingToken token)
    {
        _status = status with { Highest = token };
        token.Writes?.Accepted("memory", token);
    }

    /// <inheritdoc cref="RaiseAsync"/>
    public void Raise(FencingToken token) => Enter(token).Dispose();

    /// <inheritdoc/>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default)
    {
        Raise(token);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) => Task.FromResult(Status);
}
