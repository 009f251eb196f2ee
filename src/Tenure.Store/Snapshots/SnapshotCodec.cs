namespace Tenure.Store;

/// <summary>
/// The binary format of a whole store: a stream of records, which is divided into chunks. It contains a
/// <see cref="SnapshotRecord.Begin"/>, the leases, the versions that were current just before the compact revision,
/// every change since then, the alarms, the users and roles, the checkpoints of leases, and an
/// <see cref="SnapshotRecord.End"/> with a digest of everything. Each version
/// is written only once, and a reader rebuilds the histories by repeating the changes. <see cref="SnapshotWriter"/> and
/// <see cref="SnapshotReader"/> have the same structure.
/// </summary>
internal static class SnapshotCodec
{
    /// <summary>
    /// The newest version. A store is written in the oldest version that can hold it, so that members of the release
    /// before can read it as long as possible.
    /// </summary>
    public const byte Version = 3;

    /// <summary>The version that knows alarms, users and roles, but no checkpoints of leases.</summary>
    public const byte WithoutCheckpoints = 2;

    /// <summary>The version that knows only keys and leases.</summary>
    public const byte KeysOnly = 1;

    /// <summary>
    /// A chunk ends with the record that reaches this length. A chunk is much longer only if a single record is.
    /// </summary>
    public const int ChunkLength = 64 << 10;
}

/// <summary>
/// The first byte of a record. The records must come in this order, only the end comes last. The numbers are part of the
/// format, so they never change.
/// </summary>
internal enum SnapshotRecord : byte
{
    None = 0,
    Begin = 1,
    Lease = 2,

    /// <summary>A version from before the compact revision that readers at that revision still see.</summary>
    Base = 3,

    /// <summary>A version or a tombstone at or after the compact revision, in the order of the event log.</summary>
    Change = 4,
    End = 5,
    Alarm = 6,

    /// <summary>Whether users are enabled, and the revision of the rules. It is missing if nobody has ever made a user or a role.</summary>
    Access = 7,
    Role = 8,
    User = 9,
    Checkpoint = 10,
}
