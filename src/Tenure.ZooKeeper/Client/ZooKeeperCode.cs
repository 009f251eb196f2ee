namespace Tenure.ZooKeeper.Client;

/// <summary>The result codes of the protocol. Codes without a name here appear as numbers.</summary>
internal enum ZooKeeperCode
{
    /// <summary>Our own code: the client was disposed of, and the request was not sent.</summary>
    SessionClosed = -1000,

    /// <summary>Our own code: client and server do not accept each other's certificates.</summary>
    Untrusted = -1001,

    Ok = 0,
    ConnectionLoss = -4,
    MarshallingError = -5,
    Unimplemented = -6,
    OperationTimeout = -7,
    BadArguments = -8,
    NoNode = -101,
    NoAuth = -102,
    BadVersion = -103,
    NoChildrenForEphemerals = -108,
    NodeExists = -110,
    SessionExpired = -112,
    InvalidAcl = -114,
    AuthFailed = -115,
    SessionMoved = -118,
    NotReadOnly = -119,
    RequestTimeout = -122,
    AuthRequired = -124,
    QuotaExceeded = -125,
    Throttled = -127,
}
