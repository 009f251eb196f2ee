using System.Diagnostics;
using k8s;
using k8s.LeaderElection;
using k8s.LeaderElection.ResourceLock;
using Medallion.Threading;
using Medallion.Threading.Postgres;
using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace Tenure.Peers;

/// <summary>One row of the comparison: a library on a store. Settings that its name omits are the defaults.</summary>
/// <param name="LeadAsync">Campaigns, and returns the leader's write when it has won.</param>
internal sealed record Contender(string Store, string Name, Func<Candidate, Task<Write>> LeadAsync)
{
    private const string ConnectionCheck = ";Options=-c client_connection_check_interval=1000";

    public static IReadOnlyList<Contender> All { get; } =
    [
        new("PostgreSQL", "Tenure", c => TenureAsync(c, PostgresElection.Create(c.Election, c.Database))),
        new("PostgreSQL", "Tenure, fast takeover",
            c => TenureAsync(c, PostgresElection.Create(c.Election, c.Database, options: CrashComparison.Options()))),
        new("PostgreSQL", "DistributedLock", c => PostgresLockAsync(c, "", lossToken: false)),
        new("PostgreSQL", "DistributedLock, loss token", c => PostgresLockAsync(c, "", lossToken: true)),
        new("PostgreSQL", "DistributedLock, loss token, connection check of 1 s",
            c => PostgresLockAsync(c, ConnectionCheck, lossToken: true)),
        new("Redis", "Tenure", c => TenureAsync(c,
            RedisElection.Create(c.Election, new RedisElectionOptions { ConnectionString = c.Addresses.Redis }))),
        new("Redis", "DistributedLock, loss token", c => RedisLockAsync(c, null)),
        new("Redis", "DistributedLock, loss token, expiry of 10 s",
            c => RedisLockAsync(c, options => options.Expiry(TimeSpan.FromSeconds(10)))),
        new("Kubernetes", "Tenure", c => TenureAsync(c,
            KubernetesElection.Create(c.Election, new KubernetesOptions { KubeConfig = c.Addresses.KubeConfig }))),
        new("Kubernetes", "KubernetesClient's LeaderElector", LeaderElectorAsync),
        new("etcd", "Tenure", c => TenureAsync(c,
            LeaderElection.CreateEtcd(c.Election, new EtcdOptions { Endpoints = { c.Addresses.Etcd } }))),
        new("etcd", "etcdctl lock", c => EtcdLockAsync(c, fenced: false)),
        new("etcd", "etcdctl lock, write to etcd if the lock's key exists", c => EtcdLockAsync(c, fenced: true)),
    ];

    /// <summary>The contenders of <see cref="CrashComparison"/> are numbered after those of <see cref="All"/>.</summary>
    public static Contender At(int index) => All.Concat(CrashComparison.Contenders).ElementAt(index);

    public static async Task<Write> TenureAsync(Candidate candidate, LeaderElection election)
    {
        Candidate.ReportReady();
        Leadership leadership = await candidate.Keep(election).CampaignAsync();
        SqlFence fence = new(candidate.Election);
        return async () =>
        {
            try
            {
                // Without the token Lost, which would cancel the write before the database can refuse it.
                await fence.ExecuteAsync(
                    candidate.Database, leadership.Token, (connection, _, _) => candidate.InsertAsync(connection));
                return true;
            }
            catch (FenceRefusedException)
            {
                return false;
            }
        };
    }

    public static Task<Write> PostgresLockAsync(Candidate candidate, string settings, bool lossToken)
    {
        PostgresAdvisoryLockKey key = new(candidate.Election, allowHashing: true);
        return LockAsync(
            candidate, new PostgresDistributedLock(key, candidate.Addresses.Postgres + settings), lossToken);
    }

    private static async Task<Write> RedisLockAsync(
        Candidate candidate, Action<RedisDistributedSynchronizationOptionsBuilder>? options)
    {
        ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(candidate.Addresses.Redis);
        RedisDistributedLock mutex = new(candidate.Election, candidate.Keep(redis).GetDatabase(), options);
        return await LockAsync(candidate, mutex, lossToken: true);
    }

    private static async Task<Write> LockAsync(Candidate candidate, IDistributedLock mutex, bool lossToken)
    {
        Candidate.ReportReady();
        IDistributedSynchronizationHandle handle = candidate.Keep(await mutex.AcquireAsync());
        // Reading the token starts the library's monitoring of the connection.
        if (lossToken) handle.HandleLostToken.ThrowIfCancellationRequested();
        return candidate.WriteUnfencedAsync;
    }

    private static async Task<Write> LeaderElectorAsync(Candidate candidate)
    {
        k8s.Kubernetes client = new(KubernetesClientConfiguration.BuildConfigFromConfigFile(
            candidate.Addresses.KubeConfig));
        LeaseLock lease = new(client, "default", candidate.Election, $"{Environment.ProcessId}");
        LeaderElector elector = candidate.Keep(new LeaderElector(new LeaderElectionConfig(lease)));
        TaskCompletionSource won = new(TaskCreationOptions.RunContinuationsAsynchronously);
        elector.OnStartedLeading += won.SetResult;
        Candidate.ReportReady();
        await await Task.WhenAny(won.Task, elector.RunUntilLeadershipLostAsync());
        return candidate.WriteUnfencedAsync;
    }

    private static async Task<Write> EtcdLockAsync(Candidate candidate, bool fenced)
    {
        Addresses addresses = candidate.Addresses;
        string[] endpoints = ["--endpoints", addresses.Etcd];
        // After a pause it reports its expired session, which is expected here.
        Process holder = candidate.Keep(
            Processes.Start(addresses.Etcdctl, [.. endpoints, "lock", candidate.Election], hideErrors: true));
        Candidate.ReportReady(holder);
        string key = await holder.StandardOutput.ReadLineAsync()
            ?? throw new InvalidOperationException("etcdctl exited without the lock.");
        if (!fenced) return candidate.WriteUnfencedAsync;
        return async () =>
        {
            using Process transaction = Processes.Start(addresses.Etcdctl, [.. endpoints, "txn"]);
            await transaction.StandardInput.WriteAsync($"create(\"{key}\") > \"0\"\n\nput writes/{key} x\n\n\n");
            return await transaction.StandardOutput.ReadLineAsync() switch
            {
                "SUCCESS" => true,
                "FAILURE" => false,
                _ => throw new InvalidOperationException("etcdctl did not run the transaction."),
            };
        };
    }
}
