using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Tables;

/// <summary>The libraries whose locks and elections we know. docs/reference/command.md lists them.</summary>
internal static class LockTable
{
    private static readonly LockLibrary[] Go =
    [
        new("etcd's concurrency", "client/v3/concurrency", "clientv3/concurrency")
        {
            Locks = "Mutex Election NewMutex NewElection ResumeElection NewLocker",
            Takers = "Lock TryLock Campaign",
            Numbers = "Rev Revision",
            Token = "mutex.Header().Revision, or election.Rev()",
        },
        new("client-go's leaderelection", "client-go/tools/leaderelection")
        {
            Locks = "LeaderElector NewLeaderElector",
            Callbacks = "OnStartedLeading",
            Checks = "IsLeader",
            Numbers = "LeaseTransitions LeaderTransitions",
            Token = "the Lease's leaseTransitions when the work begins",
        },
        new("redsync", "redsync")
        {
            Locks = "Mutex NewMutex",
            Takers = "Lock LockContext TryLock TryLockContext",
            Checks = "Valid ValidContext",
        },
        new("redislock", "bsm/redislock") { Handles = "Obtain ObtainMulti" },
        new("Consul's api", "hashicorp/consul/api")
        {
            Locks = "Lock LockKey LockOpts",
            Takers = "Lock",
            Numbers = "ModifyIndex LockIndex",
            Token = "the key's ModifyIndex right after Lock",
        },
    ];

    private static readonly LockLibrary[] Java =
    [
        new("Curator", "org.apache.curator")
        {
            Locks = "InterProcessMutex InterProcessLock InterProcessSemaphoreMutex InterProcessReadWriteLock InterProcessMultiLock "
                + "LeaderLatch LeaderSelector",
            Takers = "acquire await",
            Callbacks = "takeLeadership isLeader",
            Checks = "hasLeadership isAcquiredInThisProcess",
            Numbers = "getCzxid",
            Token = "the czxid of the lock's own node",
        },
        new("Redisson", "org.redisson")
        {
            Locks = "RLock RFencedLock RedissonLock RReadWriteLock RedissonRedLock RedissonMultiLock getLock getFairLock getSpinLock "
                + "getMultiLock getRedLock getFencedLock",
            Takers = "lock tryLock lockInterruptibly lockAndGetToken tryLockAndGetToken",
            Checks = "isHeldByCurrentThread",
            Numbers = "lockAndGetToken tryLockAndGetToken",
            Token = "the result of RFencedLock.lockAndGetToken()",
        },
        new("ShedLock", "net.javacrumbs.shedlock")
        {
            Locks = "LockProvider",
            Takers = "lock",
            Runners = "executeWithLock",
            Callbacks = "SchedulerLock",
        },
        new("Spring Integration", "org.springframework.integration")
        {
            Locks = "LockRegistry RedisLockRegistry JdbcLockRegistry ZookeeperLockRegistry obtain",
            Takers = "lock tryLock lockInterruptibly",
            Runners = "executeLocked",
            Callbacks = "onGranted OnGrantedEvent",
            Checks = "isLeader",
        },
        new("jetcd", "io.etcd.jetcd")
        {
            Locks = "Lock Election getLockClient getElectionClient",
            Takers = "lock campaign",
            Numbers = "getRevision getCreateRevision",
            Token = "the revision in the header of the lock's response",
        },
        new("Kubernetes' Java client", "client.extended.leaderelection")
        {
            Locks = "LeaderElector",
            Runners = "run",
            Numbers = "getLeaseTransitions",
            Token = "the Lease's leaseTransitions when the work begins",
        },
        new("Lock4j", "com.baomidou.lock") { Locks = "LockTemplate", Takers = "lock", Callbacks = "Lock4j" },
    ];

    private static readonly LockLibrary[] Python =
    [
        new("kazoo", "kazoo")
        {
            Locks = "KazooLock Lock WriteLock Election",
            Takers = "acquire",
            Runners = "run",
            Checks = "is_acquired",
            Numbers = "czxid",
            Token = "the czxid of the lock's own node",
        },
        new("redis-py", "import redis", "from redis", "redis.") { Locks = "lock", Takers = "acquire", Checks = "owned" },
        new("python-redis-lock", "redis_lock") { Locks = "Lock", Takers = "acquire" },
        new("pottery", "pottery") { Locks = "Redlock", Takers = "acquire", Callbacks = "synchronize", Checks = "locked" },
        new("python-etcd3", "import etcd3", "from etcd3")
        {
            Locks = "lock Lock",
            Takers = "acquire",
            Checks = "is_acquired",
            Numbers = "create_revision mod_revision",
            Token = "the create_revision of the lock's key",
        },
        new("celery-once", "celery_once") { Callbacks = "QueueOnce" },
        new("celery-singleton", "celery_singleton") { Callbacks = "Singleton" },
        new("Kubernetes' Python client", "kubernetes.leaderelection")
        {
            Callbacks = "onstarted_leading",
            Token = "the Lease's leaseTransitions when the work begins",
        },
    ];

    private static readonly LockLibrary[] CSharp =
    [
        new("Tenure", "using Tenure", "ILeaderWork", "Tenure.Leadership")
        {
            Locks = "ILeaderElection CreateEtcd CreateLocal CreateConsul CreateZooKeeper CreatePostgres CreateKubernetes",
            Takers = "Campaign",
            Callbacks = "Leadership",
            Token = "leadership.Token",
        },
        new("DistributedLock", "Medallion.Threading", "IDistributedLockProvider")
        {
            Locks = "IDistributedLock SqlDistributedLock PostgresDistributedLock RedisDistributedLock AzureBlobLeaseDistributedLock "
                + "ZooKeeperDistributedLock MySqlDistributedLock OracleDistributedLock MongoDistributedLock CreateLock",
            Takers = "Acquire TryAcquire",
            Handles = "AcquireLock TryAcquireLock",
        },
        new("RedLock.net", "RedLockNet", "IDistributedLockFactory") { Handles = "CreateLock", Checks = "IsAcquired" },
        new("Consul", "using Consul")
        {
            Locks = "IDistributedLock CreateLock",
            Takers = "Acquire",
            Handles = "AcquireLock",
            Runners = "ExecuteLocked",
            Checks = "IsHeld",
            Numbers = "ModifyIndex LockIndex",
            Token = "the key's ModifyIndex right after Acquire",
        },
        new("dotnet-etcd", "dotnet_etcd")
        {
            Locks = "EtcdClient IEtcdClient",
            Takers = "Lock Campaign",
            Numbers = "Revision Rev",
            Token = "the revision in the header of the lock's response",
        },
        new("KubernetesClient", "k8s.LeaderElection")
        {
            Locks = "LeaderElector",
            Callbacks = "OnStartedLeading",
            Checks = "IsLeader",
            Numbers = "LeaseTransitions LeaderTransitions",
            Token = "the Lease's leaseTransitions when the work begins",
        },
        new("Foundatio", "Foundatio.Lock", "ILockProvider")
        {
            Locks = "ILockProvider CacheLockProvider",
            Takers = "Acquire TryAcquire",
            Runners = "TryUsing",
        },
        new("StackExchange.Redis", "StackExchange.Redis") { Handles = "LockTake" },
    ];

    public static IReadOnlyList<LockLibrary> Of(Language language) => language switch
    {
        Language.CSharp => CSharp,
        Language.Go => Go,
        Language.Java => Java,
        _ => Python,
    };
}
