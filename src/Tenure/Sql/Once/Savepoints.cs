using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>
/// The transactions that an atomic run's code begins, as savepoints of the one real transaction. Its state changes only during a
/// turn on the connection.
/// </summary>
internal sealed class Savepoints(AtomicTransaction atomic)
{
    private readonly List<Savepoint> _open = [];

    /// <summary>Who has written since the oldest open savepoint, in order.</summary>
    private readonly List<object> _writers = [];

    private long _lastNumber;

    public object? InnermostOwner => HasAny ? _open[^1].Of.Owner : null;

    private bool HasAny => _open.Count > 0;

    public async Task<NestedTransaction> BeginAsync(WorkConnection connection, IsolationLevel level)
    {
        if (level != IsolationLevel.Unspecified && !atomic.Provider.IsDefaultLevel(level))
            throw atomic.Refuse($"begin a transaction with the isolation level {level}");
        NestedTransaction transaction = new(this, connection, atomic.Transaction);
        await SaveAsync(transaction, name: null);
        return transaction;
    }

    /// <summary>Returns the open transaction that the commands of this connection would be in.</summary>
    public NestedTransaction? Of(object user) => HasAny ? _open.FindLast(each => each.Of.Owner == user)?.Of : null;

    /// <summary>Whether a transaction is open, but none of this connection.</summary>
    public bool AreOnlyOfOthers(object user) => HasAny && Of(user) is null;

    public void OnWrite(object writer)
    {
        if (HasAny && (_writers.Count == _open[^1].WritesBefore || _writers[^1] != writer)) _writers.Add(writer);
    }

    /// <param name="of">The application's transaction.</param>
    /// <param name="name">The application's name of a savepoint in it; null for its start.</param>
    public Task SaveAsync(NestedTransaction of, string? name) => atomic.ControlAsync(
        () =>
        {
            if (!HasAny) _writers.Clear();
            _open.Add(new Savepoint(of, name, $"tenure_{++_lastNumber}", _writers.Count));
            return atomic.SaveAsync(_open[^1].Sql);
        },
        checksFirst: true);

    /// <inheritdoc cref="SaveAsync" path="/param"/>
    public Task ReleaseAsync(NestedTransaction of, string? name) => atomic.ControlAsync(
        () =>
        {
            Release(IndexOf(of, name));
            return Task.CompletedTask;
        },
        checksFirst: true);

    /// <inheritdoc cref="SaveAsync" path="/param"/>
    public Task RollBackAsync(NestedTransaction of, string? name) =>
        atomic.ControlAsync(() => RollBackAsync(IndexOf(of, name)), checksFirst: false);

    public async Task RollBackAllAsync()
    {
        while (HasAny) await _open[^1].Of.RollbackAsync();
    }

    private int IndexOf(NestedTransaction of, string? name) =>
        _open.FindLastIndex(each => each.Of == of && each.Name == name) is >= 0 and var index
            ? index
            : throw new InvalidOperationException($"The transaction has no savepoint '{name}'.");

    private void Release(int index)
    {
        Savepoint released = _open[index];
        List<Savepoint> others = [.. _open.Skip(index).Where(each => each.Of != released.Of)];
        _open.RemoveRange(index, _open.Count - index);
        _open.AddRange(others);
        // The statement would also release the later savepoints of others.
        if (others is []) atomic.Release(released.Sql);
    }

    private Task RollBackAsync(int index)
    {
        Savepoint target = _open[index];
        // Without Tenure, the other write would stay. The cause of the rollback may pass, so the job gets another attempt.
        if (_writers.Skip(target.WritesBefore).Any(each => each != target.Of.Owner) || _open.Skip(index).Any(each => each.Of != target.Of))
            throw atomic.Refuse("roll back a transaction during which another context or connection has written", isFinal: false);
        _writers.RemoveRange(target.WritesBefore, _writers.Count - target.WritesBefore);
        _open.RemoveRange(index + 1, _open.Count - index - 1);
        if (target.Name is null) Release(index);
        return atomic.RollBackAsync(target.Sql);
    }

    private sealed record Savepoint(NestedTransaction Of, string? Name, string Sql, int WritesBefore);
}

/// <summary>A transaction of an atomic run's code. Its commit keeps its writes for the run's commit.</summary>
internal sealed class NestedTransaction(Savepoints savepoints, WorkConnection connection, DbTransaction driver)
    : WorkTransaction(connection, driver)
{
    /// <summary>Without Tenure, the commands on this connection would be in the transaction.</summary>
    public object Owner { get; } = connection.Driver;

    public override Task SaveAsync(string savepointName, CancellationToken cancellationToken = default) =>
        savepoints.SaveAsync(this, savepointName);

    public override Task RollbackAsync(string savepointName, CancellationToken cancellationToken = default) =>
        savepoints.RollBackAsync(this, savepointName);

    public override Task ReleaseAsync(string savepointName, CancellationToken cancellationToken = default) =>
        savepoints.ReleaseAsync(this, savepointName);

    protected override Task EndAsync(bool commits) =>
        commits ? savepoints.ReleaseAsync(this, name: null) : savepoints.RollBackAsync(this, name: null);
}
