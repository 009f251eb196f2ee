using System.Text;

namespace Tenure.ZooKeeper.Client;

/// <summary>One request, without the number that matches it to its response.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Path">The znode of the request, which is also the znode to watch.</param>
/// <param name="Body">Writes the data after the header.</param>
/// <param name="Watches">Whether the server shall report once when the response has changed.</param>
internal sealed record ZooKeeperRequest(ZooKeeperOperation Operation, string Path, Action<JuteWriter> Body, bool Watches = false)
{
    private const int Persistent = 0;
    private const int EphemeralSequential = 3;
    private const int Container = 4;
    private const int AllPermissions = 31;
    private const int MayRead = 1;
    private const int AnyVersion = -1;

    /// <summary>
    /// The server responds after it has seen everything that the ensemble's leader had committed when the request came.
    /// A server without a connection to the leader cannot respond.
    /// </summary>
    public static ZooKeeperRequest Sync { get; } = new(ZooKeeperOperation.Sync, "/", body => body.Text("/"));

    /// <summary>Ends the session and deletes its ephemeral znodes in one transaction.</summary>
    public static ZooKeeperRequest CloseSession { get; } = new(ZooKeeperOperation.CloseSession, "", _ => { });

    /// <summary>The lease that this request renews, if any.</summary>
    public TimeSpan? Renews { get; init; }

    /// <summary>Creates a permanent znode.</summary>
    public static ZooKeeperRequest CreatePersistent(string path, ZooKeeperAccess access = ZooKeeperAccess.Anyone) =>
        Create(ZooKeeperOperation.Create, path, "", Persistent, access);

    /// <summary>Creates a znode that the ensemble deletes some time after its last child.</summary>
    public static ZooKeeperRequest CreateContainer(string path, ZooKeeperAccess access) =>
        Create(ZooKeeperOperation.CreateContainer, path, "", Container, access);

    /// <summary>Creates a znode that is deleted with the session. Its parent adds a number to the name.</summary>
    public static ZooKeeperRequest CreateEphemeralSequential(string path, string data, ZooKeeperAccess access) =>
        Create(ZooKeeperOperation.Create, path, data, EphemeralSequential, access);

    public static ZooKeeperRequest Delete(string path) => new(ZooKeeperOperation.Delete, path, body => body.Text(path).Int(AnyVersion));

    public static ZooKeeperRequest SetData(string path, byte[] data, int version) =>
        new(ZooKeeperOperation.SetData, path, body => body.Text(path).Buffer(data).Int(version));

    /// <summary>A step of a <see cref="ZooKeeperMulti"/> that fails if the znode does not exist.</summary>
    public static ZooKeeperRequest Check(string path) =>
        new(ZooKeeperOperation.Check, path, body => body.Text(path).Int(AnyVersion));

    public static ZooKeeperRequest GetChildrenAndStat(string path) =>
        Read(ZooKeeperOperation.GetChildrenAndStat, path, watches: false);

    public static ZooKeeperRequest GetAcl(string path) => new(ZooKeeperOperation.GetAcl, path, body => body.Text(path));

    public static ZooKeeperRequest Exists(string path, bool watches) => Read(ZooKeeperOperation.Exists, path, watches);

    public static ZooKeeperRequest GetData(string path, bool watches) => Read(ZooKeeperOperation.GetData, path, watches);

    public static ZooKeeperRequest GetChildren(string path, bool watches) => Read(ZooKeeperOperation.GetChildren, path, watches);

    public byte[] ToFrame(int xid)
    {
        JuteWriter writer = new JuteWriter().Int(xid).Int((int)Operation);
        Body(writer);
        return writer.ToFrame();
    }

    private static ZooKeeperRequest Read(ZooKeeperOperation operation, string path, bool watches) =>
        new(operation, path, body => body.Text(path).Bool(watches), watches);

    /// <summary>
    /// Creates a znode. The scheme "auth" means the identity that the server gave this client. Everybody may read the
    /// znode. The server does not report the end of a znode to clients that may not read it, so a candidate without
    /// credentials would otherwise wait forever.
    /// </summary>
    private static ZooKeeperRequest Create(ZooKeeperOperation operation, string path, string data, int mode, ZooKeeperAccess access)
    {
        bool isOpen = access == ZooKeeperAccess.Anyone;
        return new(operation, path, body =>
        {
            body.Text(path).Buffer(Encoding.UTF8.GetBytes(data)).Int(isOpen ? 1 : 2);
            if (!isOpen) body.Int(AllPermissions).Text("auth").Text("");
            body.Int(isOpen ? AllPermissions : MayRead).Text("world").Text("anyone").Int(mode);
        });
    }
}
