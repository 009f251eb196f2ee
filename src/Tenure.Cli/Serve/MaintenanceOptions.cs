using System.CommandLine;
using System.Globalization;
using Tenure.Cli.Parsing;
using Tenure.Node;
using Tenure.Server;
using Tenure.Server.Maintenance;

namespace Tenure.Cli.Serve;

/// <summary>The flags of <c>tenure serve</c> that limit the data and the requests. Their names and rules are etcd's.</summary>
internal sealed class MaintenanceOptions
{
    private const string Retention = "--auto-compaction-retention";

    /// <summary>Members send each other frames of at most 64 MiB, and a request must fit with everything around it.</summary>
    private const int MaxRequestBytes = 32 << 20;

    private readonly Option<long?> _quota = new("--quota-backend-bytes")
    {
        Description = "How much data the member may have before the cluster accepts no more keys; "
            + "by default 3/16 of its memory, up to 2 GiB. 0 for 2 GiB, -1 for as much as fits.",
        HelpName = "BYTES",
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long bytes)) return bytes;
            result.AddError($"--quota-backend-bytes '{text}': it must be a whole number of bytes");
            return 0;
        },
    };

    private readonly Option<string> _mode = CommonOptions.Choice(
        "--auto-compaction-mode", "What --auto-compaction-retention counts: time or revisions.", "periodic", "periodic", "revision");

    private readonly Option<string> _retention = new(Retention)
    {
        Description = "How much history the leader keeps when it compacts the store automatically, as 30m, hours, or a "
            + "number of revisions; 0 for all of it.",
        HelpName = "TIME|N",
        DefaultValueFactory = _ => "0",
        CustomParser = CommonOptions.Text,
    };

    private readonly Option<string?> _bySize =
        TlsOptions.Switch("--auto-compaction-by-size", "Also compact before the history fills the quota, regardless of its age.");

    private readonly Option<int> _operations =
        CommonOptions.Number(
            "--max-txn-ops",
            "The maximum number of operations in a transaction.",
            1,
            1_000_000,
            new ServerLimits().Operations);

    private readonly Option<int> _requestBytes =
        CommonOptions.Number(
            "--max-request-bytes",
            $"The maximum size of a request. More than {MaxRequestBytes >> 20} MiB counts as that much.",
            1,
            int.MaxValue,
            new ServerLimits().RequestLength,
            "bytes");

    /// <summary>The second name is that of etcd 3.4 and 3.5.</summary>
    private readonly Option<TimeSpan?>[] _progress = FeatureGates.BothNames(
        Progress,
        "watch-progress-notify-interval",
        "How often a quiet watch gets a progress report, if it asked for them; by default every 10m.");

    public Option[] All => [_quota, _mode, _retention, _bySize, _operations, _requestBytes, .. _progress];

    /// <exception cref="CommandFailedException">Two settings contradict each other.</exception>
    public MaintenanceSettings Read(ServeArguments arguments) => new(
        arguments.Get(_quota) switch { 0 => MemoryBudget.MaxDefaultQuotaBytes, < 0 => SpaceQuota.None, var bytes => bytes },
        Compaction(arguments.Get(_mode)!, arguments.Get(_retention)!),
        arguments.Get(_bySize) == PortFlags.On,
        new ServerLimits(Math.Min(arguments.Get(_requestBytes), MaxRequestBytes), arguments.Get(_operations)),
        Given(arguments.Get(_progress[0])) ?? Given(arguments.Get(_progress[1])));

    public IEnumerable<string> Warnings(ServeArguments arguments) => arguments.Get(_requestBytes) > MaxRequestBytes
        ? [$"--max-request-bytes {arguments.Get(_requestBytes)} counts as {MaxRequestBytes}, which is the largest "
            + "request that members can replicate"]
        : [];

    /// <summary>As in etcd, a number without a unit means hours, or revisions.</summary>
    private static CompactionPolicy? Compaction(string mode, string retention)
    {
        bool isNumber = int.TryParse(retention, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        if (retention.Length == 0 || (isNumber && number == 0)) return null;
        if (mode == "revision")
            return isNumber
                ? new RevisionCompaction(number)
                : throw Wrong($"{Retention} '{retention}': with --auto-compaction-mode revision, it must be a whole number of revisions");
        return DurationUnits.TryParse(isNumber ? $"{number}h" : retention, out TimeSpan time)
            && (time == TimeSpan.Zero || time >= TimeSpan.FromMilliseconds(100))
            ? time > TimeSpan.Zero ? new PeriodicCompaction(time) : null
            : throw Wrong($"{Retention} '{retention}': it must be a number of hours, or a time such as 30m");
    }

    private static Option<TimeSpan?> Progress(string name, string description) => CommonOptions.Time(
        name,
        description,
        time => time == TimeSpan.Zero || (time >= TimeSpan.FromMilliseconds(100) && time <= TimeSpan.FromDays(1)),
        "it must be a time from 100ms to 24h, such as 5m");

    private static TimeSpan? Given(TimeSpan? interval) => interval == TimeSpan.Zero ? null : interval;

    private static UsageException Wrong(string rule) => new($"{rule} (see tenure serve --help)");
}

/// <param name="QuotaBytes">Null for the default.</param>
/// <param name="Compaction">Null if the store keeps its whole history.</param>
/// <param name="WatchProgressInterval">Null for the default.</param>
internal sealed record MaintenanceSettings(
    long? QuotaBytes, CompactionPolicy? Compaction, bool CompactsBySize, ServerLimits Limits, TimeSpan? WatchProgressInterval)
{
    public EtcdServerOptions AddTo(EtcdServerOptions options) => options with
    {
        QuotaBytes = QuotaBytes,
        Compaction = Compaction,
        CompactsBySize = CompactsBySize,
        Limits = Limits,
        WatchProgressInterval = WatchProgressInterval ?? options.WatchProgressInterval,
    };
}
