using Tenure.Cli.Serve;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary>A flag that requests a check or a protection either gets it, or a warning that says what happens instead.</summary>
public sealed class SafetyFlagTests
{
    [Theory]
    [InlineData("--name n", null)]
    [InlineData("--experimental-enable-lease-checkpoint --experimental-enable-lease-checkpoint-persist", 30.0)]
    [InlineData("--feature-gates LeaseCheckpoint=true,LeaseCheckpointPersist=true --lease-checkpoint-interval 5m", 300.0)]
    [InlineData("--experimental-enable-lease-checkpoint --feature-gates LeaseCheckpoint=false", null)]
    [InlineData("--feature-gates LeaseCheckpoint=true --feature-gates=CompactHashCheck=true", 30.0)]
    [InlineData("--feature-gates LeaseCheckpoint=true --feature-gates LeaseCheckpoint=false", null)]
    public void Checkpoints_have_the_flags_of_both_versions_of_etcd(string flags, double? seconds)
    {
        (Read(flags).ToNodeOptions().LeaseCheckpointInterval?.TotalSeconds).ShouldBe(seconds);
        Read(flags).Warnings.ShouldBeEmpty();
    }

    [Fact]
    public void An_interval_below_a_second_is_refused() =>
        Should.Throw<CommandFailedException>(() => Read("--lease-checkpoint-interval 0")).Message.ShouldContain("at least 1s");

    [Theory]
    [InlineData("--name n", true)]
    [InlineData("--strict-reconfig-check", true)]
    [InlineData("--strict-reconfig-check=false", false)]
    public void Changes_of_members_are_checked_unless_that_is_switched_off(string flags, bool isChecked) =>
        Read(flags).ToNodeOptions().ChecksReconfiguration.ShouldBe(isChecked);

    [Theory]
    [InlineData("--experimental-peer-skip-client-san-verification=false", "is not compared with the address")]
    [InlineData("--enable-grpc-gateway=false", "always serves JSON")]
    [InlineData("--experimental-memory-mlock", "can be swapped out")]
    [InlineData("--max-learners 0", "one learner at a time")]
    [InlineData("--peer-client-cert-auth --peer-trusted-ca-file ca", "does not protect http://localhost:2380")]
    [InlineData("--experimental-enable-lease-checkpoint-persist", "without --feature-gates LeaseCheckpoint=true")]
    [InlineData("--lease-checkpoint-interval 1m", "without --feature-gates LeaseCheckpoint=true")]
    public void A_missing_protection_is_named(string flags, string warning) =>
        string.Join('\n', Read(flags).Warnings).ShouldContain(warning);

    [Fact]
    public void Values_that_describe_this_server_get_no_warning() =>
        Read("--experimental-peer-skip-client-san-verification --experimental-max-learners 1 --enable-grpc-gateway=True")
            .Warnings.ShouldBeEmpty();

    [Fact]
    public void A_configuration_file_restricts_the_clients_by_their_common_names()
    {
        ServeSettings settings = ReadFile("""
            listen-client-urls: https://127.0.0.1:2
            client-transport-security: { cert-file: c, key-file: k, trusted-ca-file: t, client-cert-auth: true, allowed-cn: [a, b] }
            """);

        settings.Tls.Clients.Settings.AllowedNames.ShouldBe(["a", "b"]);
        settings.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public void A_configuration_file_with_discovery_does_not_start_a_cluster_of_one() =>
        Should.Throw<CommandFailedException>(() => ReadFile("discovery-config: { token: t, endpoints: ['http://127.0.0.1:1'] }"))
            .Message.ShouldContain("members are found only with --initial-cluster");

    private static ServeSettings ReadFile(string text)
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["etcd.yaml"], text);
        return ServeOptions.ReadFlags(["--config-file", folder["etcd.yaml"]]);
    }

    private static ServeSettings Read(string flags) =>
        ServeOptions.ReadFlags([.. GoFlags.Normalize(flags.Split(' '), ServeCommand.Create().Options)]);
}
