using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure;

/// <content>The commands for a group of names.</content>
public sealed partial class PartitionGroup
{
    /// <summary>However often the application calls <see cref="RefreshNames"/>, it causes one write in this time.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(250);

    private int _pendingRefreshes;

    /// <summary>Like <see cref="RefreshNamesAsync"/>, but returns at once, and only logs a failure.</summary>
    public void RefreshNames()
    {
        _member?.Names?.Refresh();
        if (Current is { State.Layout.Kind: not GroupKind.Names } || Interlocked.Increment(ref _pendingRefreshes) > 1) return;
        ElectionRuntime runtime = (_election as LeaderElection)?.Runtime ?? ElectionRuntime.Of(_time);
        _ = runtime.Run(() => SendRefreshesAsync(runtime));
    }

    /// <summary>
    /// Makes all members of <c>RunForEachName</c> read their lists now. Call it from any process, after the change of the list
    /// is committed. It returns when the request is stored.
    /// </summary>
    /// <exception cref="LeaderElectionException">The group has no names, or a request failed.</exception>
    public Task RefreshNamesAsync(CancellationToken cancellationToken = default) =>
        ChangeNamesAsync(state => state with { Refreshes = unchecked(state.Refreshes + 1) }, cancellationToken);

    /// <summary>
    /// Lets a name start that was set aside because it kept ending its owner's process: see
    /// <see cref="GroupOptions.SetAsideTime"/>. If it does so once more, it is set aside again.
    /// </summary>
    /// <exception cref="LeaderElectionException">No such name is set aside, or a request failed.</exception>
    public Task ReleaseAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        bool wasSetAside = false;
        return ChangeNamesAsync(Release, cancellationToken);

        // A write that looks refused may have landed.
        NamesState? Release(NamesState state)
        {
            NamesState? next = CrashRules.Release(state, name);
            wasSetAside |= next is not null;
            return wasSetAside ? next : throw Refuse($"no name {GroupJournal.Quote(name)} is set aside");
        }
    }

    private async Task SendRefreshesAsync(ElectionRuntime runtime)
    {
        int sent;
        do
        {
            sent = Volatile.Read(ref _pendingRefreshes);
            try
            {
                await RefreshNamesAsync(CancellationToken.None);
            }
            catch (Exception exception)
            {
                (_election as LeaderElection)?.Context.Failures.For(exception).RefreshFailed(Name, exception.Message);
            }

            await runtime.DelayAsync(RefreshInterval, CancellationToken.None);
        }
        while (Interlocked.Add(ref _pendingRefreshes, -sent) > 0);
    }

    private async Task ChangeNamesAsync(Func<NamesState, NamesState?> change, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (_member?.Names is null && Current?.State.Layout != GroupLayout.Names)
        {
            GroupLayout layout = (await _record.ReadAsync(cancellationToken)).State.Layout;
            if (layout == GroupLayout.None) throw Refuse("no member has joined it at this backend");
            if (layout.Kind != GroupKind.Names) throw Refuse($"it has {layout}, and no names");
        }

        TimeProvider clock = await CheckClockAsync(cancellationToken);
        await new NamesDocument(_election).UpdateAsync(
            seen => change(seen.State)?.Next(clock.GetUtcNow().ToUnixTimeMilliseconds()), cancellationToken);
    }
}
