namespace Tenure.ZooKeeper.Client;

/// <summary>The operations that elections and records use, with their numbers in the protocol.</summary>
internal enum ZooKeeperOperation
{
    Create = 1,
    Delete = 2,
    Exists = 3,
    GetData = 4,
    SetData = 5,
    GetAcl = 6,
    Sync = 9,
    GetChildren = 8,
    GetChildrenAndStat = 12,
    Check = 13,
    Multi = 14,
    CreateContainer = 19,
    AddAuth = 100,
    CloseSession = -11,
}
