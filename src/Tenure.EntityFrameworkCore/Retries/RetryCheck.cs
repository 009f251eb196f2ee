using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Lets a delegate run again only on state that its failed attempts have not changed: see docs/dev/adr/0064. One object
/// serves one call, whose strategy retries only without any doubt.
/// </summary>
internal sealed class RetryCheck(DbContext context, ContextState state, TickAttempt? run)
{
    private static readonly AsyncLocal<RetryCheck?> Ambient = new();

    private readonly NearbyContexts _nearby = run is null ? new() : NearbyContexts.Of(run);

    /// <summary>The entities of failed attempts that are no longer tracked. A variable may still refer to one.</summary>
    private readonly HashSet<object> _dropped = new(ReferenceEqualityComparer.Instance);

    private readonly List<object> _newlyTracked = [];
    private AttemptChanges? _changes;

    /// <summary>Why the strategy must not retry.</summary>
    private string? _doubt;

    /// <summary>The error of the last attempt in which the delegate ran; null before the first retry.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Call it when a work gets a context, which tracks nothing yet.</summary>
    public static void OnCreated(DbContext other, DbContextId lease, IEffect? run)
    {
        Ambient.Value?._nearby.Add(other, lease);
        if (run is not null) NearbyContexts.Of(run).Add(other, lease);
    }

    /// <summary>Call it before each command of a work.</summary>
    public static void OnUsed(DbContext other, TickAttempt? run)
    {
        Ambient.Value?.Notice(other);
        if (run is not null) NearbyContexts.Of(run).Add(other, other.ContextId);
    }

    /// <summary>Runs one attempt of the delegate, in its transaction.</summary>
    /// <exception cref="UnsafeRetryException">The transaction must be rolled back.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        ThrowIfUnsafe();
        ChangeTracker tracker = context.ChangeTracker;
        _changes = new AttemptChanges(tracker);
        ObjectGraph droppedBefore = new(_dropped, excluded: _changes.Earlier);
        Ambient.Value = this;
        tracker.Tracked += OnTracked;
        try
        {
            T result = await work();
            // Only the retry itself can show that the application has kept an object of a failed attempt.
            if (_newlyTracked.Any(_dropped.Contains) || !new ObjectGraph(_dropped, _changes.Earlier).IsSameAs(droppedBefore))
                _doubt = "it uses an entity of the failed attempt again";
            ThrowIfUnsafe();
            return result;
        }
        finally
        {
            tracker.Tracked -= OnTracked;
        }
    }

    /// <summary>Call it after each transaction that has failed, also before or after the delegate.</summary>
    /// <param name="failure">Its error.</param>
    /// <param name="mayHaveCommitted">Then the former values may be the wrong ones, so the entities keep theirs.</param>
    public void OnFailed(Exception failure, bool mayHaveCommitted)
    {
        if (Interlocked.Exchange(ref _changes, null) is not { } changes) return;
        if (failure is not UnsafeRetryException) Failure = failure;
        bool isClean = changes.TryUndo(resetsProperties: !mayHaveCommitted);
        if (!isClean)
        {
            _doubt ??= $"the failed attempt has changed entities that {context.GetType().DisplayName()} tracked before it";
            state.Leftovers = new Leftovers(changes.Earlier, IsInDoubt: mayHaveCommitted);
        }

        if (_nearby.All.FirstOrDefault(each => each != context && NearbyContexts.HasState(each)) is { } other) _doubt ??= Describe(other);
        if (WolverineOutbox.IsUsedBy(run) || _newlyTracked.Any(entity => WolverineOutbox.Owns(entity.GetType())))
            _doubt ??= WolverineOutbox.Doubt;
        _dropped.UnionWith(_newlyTracked.Concat(state.Leftovers?.Dirty ?? []));
        _newlyTracked.Clear();
    }

    private static string Describe(DbContext other) =>
        $"a second context, {other.GetType().DisplayName()}, tracks entities that the failed attempt may have changed";

    private void ThrowIfUnsafe()
    {
        if (Failure is not null && _doubt is not null) throw new UnsafeRetryException(_doubt);
    }

    /// <summary>
    /// Notes another context of the run, and doubts the retry if that context has state after a failure. The failed attempt may have
    /// changed a context without sending a command.
    /// </summary>
    private void Notice(DbContext other)
    {
        bool isNew = other != context && _nearby.Add(other, other.ContextId);
        if (isNew && Failure is not null && NearbyContexts.HasState(other)) _doubt ??= Describe(other);
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs arguments)
    {
        EntityEntry entry = arguments.Entry;
        _newlyTracked.Add(entry.Entity);
        // Such an entity may be older than the attempt, and nothing knows its earlier values.
        if (!arguments.FromQuery && entry.State != EntityState.Added && !entry.Metadata.IsPropertyBag)
            _doubt ??= $"it attaches an entity of the type {entry.Metadata.ShortName()} that the context has not loaded";
    }
}

/// <summary>Ends a retry, with the reason as its message. The caller gets another exception in its place.</summary>
internal sealed class UnsafeRetryException(string reason) : InvalidOperationException(reason);
