namespace Tenure.Testing;

/// <summary>Which etcd a test runs.</summary>
public enum EtcdRelease
{
    /// <summary>The one of the machine, which is Debian's etcd 3.4.</summary>
    Installed,

    /// <summary>etcd 3.5, as tools/servers/get-etcd.sh unpacks it.</summary>
    Unpacked,
}
