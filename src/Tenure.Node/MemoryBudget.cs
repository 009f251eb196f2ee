namespace Tenure.Node;

/// <summary>
/// Divides the memory of one member among everything that grows with its data or its load. The shares add up to 27/32.
/// The rest is for the runtime, and for the garbage collector, which needs free space to work in.
/// </summary>
/// <param name="Bytes">The managed memory that the member may use.</param>
internal sealed record MemoryBudget(long Bytes)
{
    /// <summary>etcd's default quota of 2 GiB.</summary>
    public const long MaxDefaultQuotaBytes = 2L << 30;

    private const long MaxQueueBytes = 1L << 30;

    /// <summary>The budget of a member that has this process to itself.</summary>
    public static MemoryBudget OfProcess { get; } = ForProcess();

    /// <summary>What to say when the data cannot be loaded, as a sentence without its period.</summary>
    public static string TooSmall =>
        $"the data does not fit into the memory limit of this process, {GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20} MiB; "
        + "nothing is lost: raise the limit of its container or service, or DOTNET_GCHeapHardLimit, and try again";

    /// <summary>
    /// The largest store with which the member still runs and starts, if nothing else uses its share. It raises the alarm
    /// whatever the quota is.
    /// </summary>
    public long MaxStoreBytes { get; private init; } = Bytes / 4 * 3;

    /// <summary>How far deletions may take a store beyond <see cref="MaxStoreBytes"/>, so that a full one can shrink.</summary>
    public long DeletionBytes => Share(1);

    /// <summary>
    /// Keys, history and leases. The budget contains this share twice: a snapshot from the leader is loaded beside the old
    /// store, and a snapshot or backup that is being written keeps an old version of the store alive.
    /// </summary>
    public long StoreBytes => Share(6);

    /// <summary>The quota of a new cluster.</summary>
    public long DefaultQuotaBytes => Math.Min(StoreBytes, MaxDefaultQuotaBytes);

    /// <summary>Log entries in memory, applied or not, and their copies on the way to the disk and to other members.</summary>
    public long LogBytes => Math.Min(Share(3), MaxQueueBytes);

    /// <summary>Writes of this member's clients that have no response yet.</summary>
    public long ProposalBytes => Math.Min(Share(2), MaxQueueBytes);

    /// <summary>Connections, open calls and watches of clients, without their messages.</summary>
    public long ConnectionBytes => Share(6);

    /// <summary>Requests that are being received, and responses that are being built or sent.</summary>
    public long MessageBytes => Math.Min(Share(4), MaxQueueBytes);

    /// <summary>
    /// Returns how large a snapshot may be to be loaded beside a store. Two stores within their shares always fit. Beside a
    /// small store any snapshot is loaded, because it would have no more room alone.
    /// </summary>
    public long RoomBeside(long storeBytes) => storeBytes < Share(2) ? long.MaxValue : Math.Max(Share(16) - storeBytes, 0);

    /// <summary>Returns one of several equal parts, for a member that shares its process or its machine.</summary>
    public MemoryBudget DividedBy(int parts) => new(Bytes / parts);

    private long Share(int thirtySeconds) => Bytes / 32 * thirtySeconds;

    /// <summary>
    /// The limit of the heap: <c>DOTNET_GCHeapHardLimit</c>, or three quarters of a cgroup's limit. Without either, the
    /// runtime reports the whole machine, of which the same three quarters are used.
    /// </summary>
    private static MemoryBudget ForProcess()
    {
        long available = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        bool isLimited = GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is long and not 0;
        return new(isLimited ? available : available / 4 * 3) { MaxStoreBytes = available / 4 * 3 };
    }
}
