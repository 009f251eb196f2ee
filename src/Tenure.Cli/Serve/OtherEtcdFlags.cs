using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Serve;

/// <summary>
/// The flags of etcd's server, from 3.4 to 3.6, that this server does not support. Some of them matter: a server that
/// ignored them could be open to unauthenticated clients, or store or join something else. The server refuses these flags. For the
/// others, it warns that they have no effect.
/// </summary>
internal static class OtherEtcdFlags
{
    private const string Renamed = "etcd itself no longer has this flag; set the one with trusted-ca-file";
    private const string Discovery = "members are found only with --initial-cluster";
    private const string Off = "false";

    /// <summary>Why each flag is refused, and the value that is allowed because it changes nothing.</summary>
    private static readonly Dictionary<string, (string Reason, string Harmless)> Relied = new()
    {
        ["--ca-file"] = (Renamed, ""),
        ["--peer-ca-file"] = (Renamed, ""),
        ["--host-whitelist"] = ("the server accepts requests for any host name", "*"),
        ["--proxy"] = ("this server cannot be a proxy", "off"),
        ["--discovery"] = (Discovery, ""),
        ["--discovery-srv"] = (Discovery, ""),
        ["--discovery-srv-name"] = (Discovery, ""),
        ["--discovery-token"] = (Discovery, ""),
        ["--discovery-endpoints"] = (Discovery, ""),
        ["--wal-dir"] = ("the log is always in --data-dir", ""),
    };

    private static readonly string[] WithoutEffect =
    [
        "--backend-batch-interval", "--backend-batch-limit", "--bcrypt-cost", "--client-cert-file",
        "--client-key-file", "--cors", "--debug",
        "--discovery-fallback", "--discovery-proxy", "--enable-grpc-gateway", "--enable-log-rotation", "--enable-pprof", "--enable-v2",
        "--grpc-keepalive-min-time",
        "--initial-election-tick-advance", "--log-format", "--log-output", "--log-outputs", "--log-package-levels",
        "--log-rotation-config-json", "--logger", "--max-snapshots", "--max-wals", "--metrics", "--pre-vote", "--proxy-dial-timeout",
        "--proxy-failure-wait", "--proxy-read-timeout", "--proxy-refresh-interval", "--proxy-write-timeout", "--raft-read-timeout",
        "--raft-write-timeout", "--socket-reuse-address", "--socket-reuse-port", "--unsafe-no-fsync",
        "--v2-deprecation",
    ];

    /// <summary>The values of such flags that describe what this server does anyway.</summary>
    private static readonly Dictionary<string, string[]> AsHere = new()
    {
        ["--debug"] = [Off],
        ["--enable-grpc-gateway"] = ["true"],
        ["--enable-log-rotation"] = [Off],
        ["--enable-pprof"] = [Off],
        ["--enable-v2"] = [Off],
        ["--grpc-keepalive-min-time"] = ["0", "0s"],
        ["--log-outputs"] = ["default", "stderr"],
        ["--logger"] = ["zap"],
        ["--max-learners"] = ["1"],
        ["--memory-mlock"] = [Off],
        ["--metrics"] = ["basic", "extensive"],
        ["--peer-skip-client-san-verification"] = ["true"],
        ["--pre-vote"] = ["true"],
        ["--socket-reuse-address"] = [Off],
        ["--socket-reuse-port"] = [Off],
        ["--unsafe-no-fsync"] = [Off],
    };

    /// <summary>The flags among them that request a protection or a limit, and what this server does instead.</summary>
    private static readonly Dictionary<string, string> Protections = new()
    {
        ["--bcrypt-cost"] = "passwords are hashed with PBKDF2 at a fixed cost",
        ["--enable-grpc-gateway"] = "the client port always serves JSON too, with the same checks of certificates and users as gRPC",
        ["--grpc-keepalive-min-time"] = "a client that pings more often stays connected",
        ["--max-learners"] = "a cluster can have one learner at a time",
        ["--memory-mlock"] = "the data can be swapped out; switch swap off for this process",
        ["--peer-skip-client-san-verification"] = "a member's certificate is not compared with the address from which it connects; "
            + "restrict members with --peer-cert-allowed-cn or --peer-cert-allowed-hostname",
    };

    /// <summary>More such flags. In some versions of etcd, their names begin with <c>experimental-</c>.</summary>
    private static readonly string[] Experimental =
    [
        "--backend-bbolt-freelist-type", "--bootstrap-defrag-threshold-megabytes",
        "--compaction-batch-limit", "--compaction-sleep-interval", "--distributed-tracing-address",
        "--distributed-tracing-instance-id", "--distributed-tracing-sampling-rate",
        "--distributed-tracing-service-name", "--downgrade-check-time",
        "--enable-distributed-tracing", "--enable-v2v3",
        "--max-learners", "--memory-mlock", "--peer-skip-client-san-verification", "--snapshot-catchup-entries",
        "--stop-grpc-service-on-defrag",
        "--txn-mode-write-with-shared-buffer", "--warning-apply-duration", "--warning-unary-request-duration",
    ];

    /// <summary>Creates all these flags. They can be typed without a value.</summary>
    public static IReadOnlyList<Option<string?>> Create() => [.. Names().Select(name => new Option<string?>(name)
    {
        Hidden = true,
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result => result.Tokens is [var value, ..] ? value.Value : "true",
    })];

    /// <summary>Returns why a setting is refused, or null if it is allowed.</summary>
    public static string? Refusal(string flag, string value) =>
        Relied.TryGetValue(flag, out (string Reason, string Harmless) rule) && !IsHarmless(value, rule.Harmless) ? rule.Reason : null;

    /// <summary>Whether an allowed setting requires something that this server does not do.</summary>
    public static bool IsWithoutEffect(string flag, string value) =>
        !Relied.ContainsKey(flag) && !AsHere.GetValueOrDefault(StableName(flag), []).Any(same => IsHarmless(value, same));

    /// <summary>Returns what happens instead of the protection that a flag requests, or null if it requests none.</summary>
    public static string? Consequence(string flag) => Protections.GetValueOrDefault(StableName(flag));

    private static string StableName(string flag) => flag.Replace("--experimental-", "--", StringComparison.Ordinal);

    private static IEnumerable<string> Names() =>
        [.. Relied.Keys, .. WithoutEffect, .. Experimental, .. Experimental.Select(name => $"--experimental-{name[2..]}")];

    /// <summary>Compares values. Go accepts several words for true and false.</summary>
    private static bool IsHarmless(string value, string harmless) =>
        value.Length == 0 || value == harmless || (bool.TryParse(harmless, out bool isOn) && CommonOptions.ParseSwitch(value) == isOn);
}
