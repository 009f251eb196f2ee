using Tenure.Dashboard;
using Tenure.Node;
using Tenure.Server.Responses;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>
/// Follows the elections in the store, so that their history is there when somebody opens the dashboard after an
/// incident. It polls the changes a few times in a second, and costs the writers nothing.
/// </summary>
internal sealed class StoreWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;

    public StoreWatch(ClusterNode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        RefusedWrites = new RefusedWrites(node, time);
        _following = FollowAsync();
    }

    public ElectionBook Elections { get; } = new();

    public RefusedWrites RefusedWrites { get; }

    /// <summary>Since when the history is complete; null as long as no quorum has responded.</summary>
    public DateTimeOffset? Since { get; private set; }

    /// <summary>The former leaders whose writes were refused, the last one first.</summary>
    public IReadOnlyList<RefusedRow> Refused()
    {
        RefusedRow[] rows = RefusedWrites.List.All();
        return Elections.Read(elections => rows
            .Select(row => row with { Holder = elections.GetValueOrDefault(row.Election)?.HolderOf(row.Token) })
            .ToArray());
    }

    public async ValueTask DisposeAsync()
    {
        _node.TransactionRefused -= RefusedWrites.Inspect;
        await _stop.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task FollowAsync()
    {
        // After a restart, a member applies old entries again. Only what comes after this read happens now.
        StoreRoot root = await CatchUpAsync();
        _node.TransactionRefused += RefusedWrites.Inspect;
        Since = _time.GetUtcNow();
        Revision next = await ScanRunner.Background.RunAsync(HasManyKeys(root), () => Restart(root, Since.Value), _stop.Token);
        using PeriodicTimer timer = new(Interval, _time);
        while (await timer.WaitForNextTickAsync(_stop.Token)) next = await NoteAsync(_node.Root, next);
    }

    private static bool HasManyKeys(StoreRoot root) => root.AttachedKeyCount > ScanRunner.MaxInlineCost;

    /// <summary>Notes the changes from a revision on. Returns the revision with which to continue.</summary>
    private ValueTask<Revision> NoteAsync(StoreRoot root, Revision next) => next < root.CompactRevision
        ? ScanRunner.Background.RunAsync(HasManyKeys(root), () => Restart(root, _time.GetUtcNow()), _stop.Token)
        : ScanRunner.Background.RunAsync(root.HasMoreChanges(next, ScanRunner.MaxInlineCost), () => Note(root, next), _stop.Token);

    private async Task<StoreRoot> CatchUpAsync()
    {
        while (true)
        {
            try
            {
                return await _node.ReadAsync(_stop.Token);
            }
            catch (NodeException exception) when (exception.Failure != NodeFailure.Stopped)
            {
                // The page says that this member has not reached a majority yet.
                await Task.Delay(Interval, _time, _stop.Token);
            }
        }
    }

    private Revision Restart(StoreRoot root, DateTimeOffset now)
    {
        Elections.Restart(root, now);
        return root.Revision.Next;
    }

    private Revision Note(StoreRoot root, Revision next)
    {
        DateTimeOffset now = _time.GetUtcNow();
        foreach (KeyValue change in root.AllChanges(next))
        {
            if (change.ModRevision < next || !ElectionBook.MayConcern(change)) continue;
            Elections.Note(root.Changes(change.ModRevision, KeyRange.All, maxEvents: 1).Events, now);
            next = change.ModRevision.Next;
        }

        return root.Revision.Next;
    }
}
