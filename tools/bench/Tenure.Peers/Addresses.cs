namespace Tenure.Peers;

/// <summary>How a candidate reaches the servers.</summary>
internal sealed record Addresses(string Postgres, string Redis, string Etcd, string Etcdctl, string KubeConfig, string[] Tenure);
