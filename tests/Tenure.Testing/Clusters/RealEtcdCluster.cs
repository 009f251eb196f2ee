namespace Tenure.Testing;

/// <summary>A cluster of Debian's etcd.</summary>
public sealed class RealEtcdCluster : EtcdCompatibleCluster
{
    private readonly IReadOnlyList<string> _flags;

    private RealEtcdCluster(ClusterOptions options, IReadOnlyList<string> flags)
        : base(options)
    {
        _flags = flags;
    }

    /// <summary>Members run this etcd from their next start on.</summary>
    public EtcdRelease Release { get; set; }

    /// <inheritdoc/>
    public override string ServerName => Path.GetFileName(ProgramOf(Release));

    /// <inheritdoc/>
    protected override (string Program, IReadOnlyList<string> Arguments) Server =>
        (ProgramOf(Release), ["--logger", "zap", "--log-level", "warn", .. _flags]);

    /// <summary>Starts a healthy cluster, or skips the test where etcd is not installed.</summary>
    /// <param name="options">Its shape.</param>
    /// <param name="flags">What only etcd has.</param>
    public static Task<RealEtcdCluster> StartAsync(ClusterOptions? options = null, params string[] flags) =>
        StartAsync(EtcdRelease.Installed, options, flags);

    /// <summary>Does the same with a certain etcd.</summary>
    public static async Task<RealEtcdCluster> StartAsync(EtcdRelease release, ClusterOptions? options = null, params string[] flags)
    {
        var cluster = new RealEtcdCluster(options ?? new ClusterOptions(), flags) { Release = release };
        await cluster.BootAsync();
        return cluster;
    }

    /// <summary>The file of that etcd. The test is skipped where it is missing.</summary>
    public static string ProgramOf(EtcdRelease release) => release == EtcdRelease.Installed
        ? Installed.Program("etcd", "etcd-server")
        : Installed.Unpacked("etcd-3.5", "get-etcd.sh");
}
