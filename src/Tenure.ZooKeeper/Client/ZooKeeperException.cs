namespace Tenure.ZooKeeper.Client;

/// <summary>
/// A request to ZooKeeper failed. Either a server reported an error, or no server could be reached, which counts as a
/// lost connection.
/// </summary>
internal sealed class ZooKeeperException(ZooKeeperCode code, string server, string failure, Exception? inner = null)
    : LeaderElectionException($"ZooKeeper at {server}: {failure}", IsHealing(code) || code == ZooKeeperCode.SessionExpired, inner)
{
    public ZooKeeperCode Code => code;

    /// <summary>Whether the same request may succeed on another connection of the same session.</summary>
    public bool IsWorthRetrying => IsHealing(code);

    /// <summary>A server refused a request. The message includes the rule, if a rule was broken.</summary>
    public static ZooKeeperException Refused(ZooKeeperCode code, string server, ZooKeeperRequest request) =>
        new(code, server, $"{request.Operation} {request.Path}: {code}{Rule(code, request)}");

    public static ZooKeeperException Expired(string server, SessionTicket ticket) =>
        new(ZooKeeperCode.SessionExpired, server, $"the session 0x{ticket.Id:x} has expired");

    public static ZooKeeperException Disposed(string server) =>
        new(ZooKeeperCode.SessionClosed, server, CandidateLifetime.DisposedMessage);

    private static bool IsHealing(ZooKeeperCode code) => code is
        ZooKeeperCode.ConnectionLoss or ZooKeeperCode.OperationTimeout or ZooKeeperCode.SessionMoved
        or ZooKeeperCode.NotReadOnly or ZooKeeperCode.RequestTimeout or ZooKeeperCode.Throttled;

    private static string Rule(ZooKeeperCode code, ZooKeeperRequest request) => code switch
    {
        ZooKeeperCode.NoAuth => $": {Permission(request.Operation)}",
        ZooKeeperCode.InvalidAcl => ": the client must authenticate, so that the znode can belong to it",
        ZooKeeperCode.NoChildrenForEphemerals => ": the parent is ephemeral, but must be persistent or a container",
        ZooKeeperCode.Unimplemented => ": the server must be ZooKeeper 3.5 or later",
        ZooKeeperCode.QuotaExceeded => ": the quota of a parent must allow one znode per candidate",
        ZooKeeperCode.AuthRequired => ": the server admits only clients that log in; set AuthData to USER:PASSWORD, or for the "
            + "command TENURE_ZOOKEEPER_AUTH to digest:USER:PASSWORD, and list that scheme in the server's enforce.auth.schemes",
        _ => "",
    };

    private static string Permission(ZooKeeperOperation operation) => operation switch
    {
        ZooKeeperOperation.Create or ZooKeeperOperation.CreateContainer =>
            "the ACL of its parent must give this client the permission to create",
        ZooKeeperOperation.Delete => "the ACL of its parent must give this client the permission to delete",
        ZooKeeperOperation.Multi => "the ACLs must let this client create, read and write the record's znode",
        _ => "its ACL must give this client the permission to read",
    };
}
