namespace Tenure.ZooKeeper.Client;

/// <summary>The metadata of a znode that elections and records need.</summary>
/// <param name="Czxid">The id of the transaction that created the znode. Unlike the sequence number, it is unique and
/// rises in the whole ensemble.</param>
/// <param name="Mzxid">The id of the transaction that last set its data.</param>
/// <param name="Version">How often its data was set since it was created.</param>
/// <param name="Owner">The session that owns an ephemeral znode; zero for other znodes.</param>
internal readonly record struct ZnodeStat(long Czxid, long Mzxid, int Version, long Owner)
{
    public static ZnodeStat Read(JuteReader reader)
    {
        long czxid = reader.Long();
        long mzxid = reader.Long();
        reader.Long(); // ctime
        reader.Long(); // mtime
        int version = reader.Int();
        reader.Int(); // cversion
        reader.Int(); // aversion
        return new ZnodeStat(czxid, mzxid, version, reader.Long());
    }
}
