using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Lets a delegate run again only on state that its failed attempts have not changed: see docs/dev/adr/0064. One object
/// serves the attempts of one call, and those of later calls for the same tick.
/// </summary>
internal sealed class RetryCheck(DbContext context, Tick? tick, TickAttempt? run)
{
    private static readonly AsyncLocal<RetryCheck?> Ambient = new();

    private readonly NearbyContexts _nearby = run is null ? new() : NearbyContexts.Of(run);

    /// <summary>The entities that failed attempts have loaded or added. A variable may still refer to one.</summary>
    private readonly HashSet<object> _dropped = new(ReferenceEqualityComparer.Instance);

    private readonly List<object> _newlyTracked = [];
    private AttemptChanges? _changes;
    private ObjectGraph? _droppedBefore;
    private int _writesBeside;

    /// <summary>What the tracker had after an undo that was not enough; null if there was none.</summary>
    private object[]? _dirty;

    /// <summary>Why a retry is not safe, apart from the trackers.</summary>
    private string? _doubt;

    private bool _isRetry;

    /// <summary>The error of the last attempt in which the delegate ran.</summary>
    public Exception? Failure { get; private set; }

    private string? TickId => tick?.Id;

    private string Name => context.GetType().Name;

    /// <summary>Returns the check for a new call, which may be the application's own retry.</summary>
    public static RetryCheck For(DbContext context, ContextState state, Tick? tick, TickAttempt? run)
    {
        if (state.LastFailed is not { } last) return new(context, tick, run);
        bool isStillDirty = last._dirty?.Any(AttemptChanges.FindTracked(context.ChangeTracker).ContainsKey) == true;
        // An application that clears the tracker knows that it has to load its entities again.
        bool wasCleared = last._dirty is [_, ..] && !isStillDirty;
        if (wasCleared) last._dirty = null;
        return isStillDirty || (tick is not null && last.TickId == tick.Id) ? last : new(context, tick, run);
    }

    /// <summary>Call it when a work gets a context, which tracks nothing yet.</summary>
    public static void OnCreated(DbContext other, DbContextId lease, TickAttempt? run)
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
        if (_isRetry && FindDoubt() is { } reason) throw new UnsafeRetryException(reason);
        _changes = new AttemptChanges(context.ChangeTracker);
        _droppedBefore = new ObjectGraph(_dropped, excluded: _changes.Earlier);
        _writesBeside = run?.WritesBeside ?? 0;
        Ambient.Value = this;
        ChangeTracker tracker = context.ChangeTracker;
        tracker.Tracked += OnTracked;
        try
        {
            T result = await work();
            if (_isRetry) ThrowIfStateWasKept();
            return result;
        }
        finally
        {
            tracker.Tracked -= OnTracked;
        }
    }

    /// <summary>Call it after each transaction that has failed, also before or after the delegate.</summary>
    public void OnFailed(Exception failure, ContextState state)
    {
        if (Interlocked.Exchange(ref _changes, null) is not { } changes) return;
        if (failure is not UnsafeRetryException) Failure = failure;
        _isRetry = true;
        state.LastFailed = this;
        _dropped.UnionWith(_newlyTracked);
        _newlyTracked.Clear();
        if (tick is not null && run?.WritesBeside > _writesBeside) _doubt ??= "it has written outside its transaction";
        if (!changes.TryUndo()) _dirty = [.. AttemptChanges.FindTracked(context.ChangeTracker).Keys];
    }

    private string? FindDoubt()
    {
        if (_dirty is not null) return $"the failed attempt has changed entities that {Name} tracked before it";
        return _doubt ?? (_nearby.FindWithState(except: context) is { } other ? Describe(other) : null);
    }

    /// <summary>Only the retry itself can show that the application has kept an object of a failed attempt.</summary>
    private void ThrowIfStateWasKept()
    {
        bool isKept = _newlyTracked.Any(_dropped.Contains)
            || !new ObjectGraph(_dropped, excluded: _changes!.Earlier).IsSameAs(_droppedBefore!);
        if (isKept) _doubt ??= "it uses an entity of the failed attempt again";
        if (_doubt is not null) throw new UnsafeRetryException(_doubt);
    }

    private void Notice(DbContext other)
    {
        bool isNew = other != context && _nearby.Add(other, other.ContextId);
        if (isNew && _isRetry && NearbyContexts.HasState(other)) _doubt ??= Describe(other);
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs arguments)
    {
        EntityEntry entry = arguments.Entry;
        _newlyTracked.Add(entry.Entity);
        // Such an entity may be older than the attempt, and nothing knows its earlier values.
        if (!arguments.FromQuery && entry.State != EntityState.Added && !entry.Metadata.IsPropertyBag)
            _doubt ??= $"it attaches an entity of the type {entry.Metadata.ShortName()} that {Name} has not loaded";
    }

    private static string Describe(DbContext other) =>
        $"a second context, {other.GetType().Name}, tracks entities that the failed attempt may have changed";
}

/// <summary>Ends a retry, with the reason as its message. The caller gets another exception in its place.</summary>
internal sealed class UnsafeRetryException(string reason) : InvalidOperationException(reason);
