using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Maintenance;

/// <summary>
/// Raises the alarm when this member's data reaches its quota. From then on, the store of every member refuses what needs
/// space, until an operator ends the alarm.
/// </summary>
/// <param name="configured">The operator's quota: null for the default, or <see cref="None"/>.</param>
/// <param name="compaction">Frees space before the alarm is raised; null if the history must stay.</param>
#pragma warning disable CA1001 // A SemaphoreSlim holds nothing that needs disposal unless its wait handle is used.
internal sealed class SpaceQuota(ClusterNode node, long? configured, SizeCompaction? compaction, ILogger logger)
#pragma warning restore CA1001
{
    public const long None = -1;

    /// <summary>Close to the quota, writes go one at a time. Otherwise all that are in flight would count the same free space.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>What the writes in flight may add.</summary>
    private long _reserved;

    /// <summary>The quota to report, so that an alert on it comes before the alarm; null if it is switched off.</summary>
    public long? Bytes => configured == None ? null : Limit;

    /// <summary>The size that raises the alarm. Whatever the quota says, that is before the memory runs out.</summary>
    public long Limit => configured switch
    {
        null when node.HasDefaultQuota => Math.Min(node.Memory.DefaultQuotaBytes, MaxSize),
        null or None => MaxSize,
        { } bytes => Math.Min(bytes, MaxSize),
    };

    /// <summary>The size above which the operator is warned.</summary>
    public long Budget => configured is null ? node.Memory.DefaultQuotaBytes : node.Memory.StoreBytes;

    /// <summary>Whether this member refuses writes, even if the cluster has no alarm.</summary>
    public bool IsRefusing => node.Root.Size >= MemoryLimit;

    /// <summary>The limit that follows from the memory, and not from the operator's quota.</summary>
    private long MemoryLimit => configured is null ? Limit : MaxSize;

    /// <summary>The largest store that leaves the memory for the end of all its leases, which nobody can refuse.</summary>
    private long MaxSize => node.Memory.MaxStoreBytes - StoreSize.OfDeletions(node.Root.AttachedKeyCount);

    private Alarm Alarm => new(node.Status.Member.Value, AlarmKind.NoSpace);

    /// <summary>Reserves space for a command until it is applied. Returns null if there is none.</summary>
    /// <param name="authorizing">The node as the command's caller may use it.</param>
    /// <exception cref="NodeException">There is no quorum.</exception>
    public ValueTask<Reservation?> ReserveAsync(Command command, IClusterNode authorizing, CancellationToken cancellationToken)
    {
        StoreRoot root = node.Root;
        long needed = StoreSize.Expected(command, root);
        if (needed == 0) return new(default(Reservation));

        // Every member may have as much in flight as this one.
        if (root.Size + (Interlocked.Add(ref _reserved, needed) * node.Members.Count) < Limit)
            return new(new Reservation(this, needed, HasTurn: false));
        Interlocked.Add(ref _reserved, -needed);
        return ReserveInTurnAsync(command, authorizing, needed, cancellationToken);
    }

    /// <summary>Returns whether there is space for so many bytes. If not, the cluster has the alarm now.</summary>
    /// <exception cref="NodeException">There is no quorum.</exception>
    public async ValueTask<bool> HasRoomAsync(long needed, CancellationToken cancellationToken)
    {
        if (Fits(needed)) return true;
        if (node.Root.Alarms.Contains(Alarm)) return false;

        // A member that is behind may not have seen the last compaction, or not have freed its space yet.
        await node.SweepAsync(cancellationToken);
        while (!Fits(needed) && compaction is not null && await compaction.TryHalveHistoryAsync(cancellationToken))
        {
            // Each round halves the history, so there are few.
        }

        if (Fits(needed)) return true;
        await node.ProposeAsync(new AlarmCommand(Alarm, Raises: true), cancellationToken);
        logger.QuotaReached(node.Root.Size, Limit);
        return false;
    }

    /// <summary>
    /// Returns why a command must not be proposed, or null. Its deletions take memory until the next compaction. If they
    /// did not fit, every member would end when it applies the entry, and again at each start.
    /// </summary>
    /// <exception cref="NodeException">There is no quorum.</exception>
    public async ValueTask<GrpcStatus?> RefuseDeletionsAsync(Command command, CancellationToken cancellationToken)
    {
        // Deleting everything at most doubles a store.
        if (command is not (DeleteRangeCommand or TransactionCommand) || 2 * node.Root.Size <= node.Memory.MaxStoreBytes) return null;
        bool isCostly = node.Root.ApplyCost(command, ScanRunner.MaxInlineCost) > ScanRunner.MaxInlineCost;
        long keys = await ScanRunner.Background.RunAsync(isCostly, () => node.Root.CountDeleted(command), cancellationToken);
        if (keys == 0 || keys <= DeletableKeys()) return null;
        await node.SweepAsync(cancellationToken);
        if (keys <= DeletableKeys()) return null;
        return new GrpcStatus(
            GrpcStatusCode.ResourceExhausted,
            $"etcdserver: deleted keys take memory until they are compacted, and there is too little for {keys} more, "
            + "so the request was not "
            + $"executed; compact, and delete at most {node.Memory.DeletionBytes / StoreSize.OfDeletions(1)} keys between two compactions");
    }

    /// <summary>After a compaction some keys can always be deleted, even from a store that is above every limit.</summary>
    private long DeletableKeys()
    {
        StoreRoot root = node.Root;
        long room = node.Memory.DeletionBytes + Math.Max(MaxSize - root.Size, -StoreSize.OfDeletions(root.HistoryLength));
        return room / StoreSize.OfDeletions(1);
    }

    private bool Fits(long needed) => node.Root.Size + needed < Limit;

    private async ValueTask<Reservation?> ReserveInTurnAsync(
        Command command, IClusterNode authorizing, long needed, CancellationToken cancellationToken)
    {
        // Whoever may not write must not raise the alarm either, also not at a member whose rules are old.
        StoreRoot root = authorizing.IsRootRecent && authorizing.Root.Refuse(command) is null
            ? authorizing.Root
            : await authorizing.ReadAsync(cancellationToken);
        if (root.Refuse(command) is { } refusal) throw new AccessException(refusal);

        if (!await _turn.WaitAsync(node.RequestTimeout, cancellationToken)) throw new NodeException(NodeFailure.TimedOut);
        bool hasRoom = false;
        try
        {
            hasRoom = await HasRoomAsync(needed, cancellationToken);
            if (!hasRoom) return null;
            Interlocked.Add(ref _reserved, needed);
            return new Reservation(this, needed, HasTurn: true);
        }
        finally
        {
            if (!hasRoom) _turn.Release();
        }
    }

    /// <summary>Space for one command in flight.</summary>
    internal readonly record struct Reservation(SpaceQuota? Quota, long Bytes, bool HasTurn) : IDisposable
    {
        public void Dispose()
        {
            if (Quota is null) return;
            Interlocked.Add(ref Quota._reserved, -Bytes);
            if (HasTurn) Quota._turn.Release();
        }
    }
}
