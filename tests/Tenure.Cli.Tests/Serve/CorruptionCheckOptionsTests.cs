using Tenure.Cli.Serve;
using Tenure.Node.Integrity;

namespace Tenure.Cli.Tests.Serve;

public sealed class CorruptionCheckOptionsTests
{
    [Fact]
    public void By_default_members_compare_at_their_start_and_every_five_minutes() =>
        Read("--name a").ShouldBe(new HashCheckOptions { AtStart = true, Interval = TimeSpan.FromMinutes(5) });

    [Theory]
    [InlineData("--experimental-initial-corrupt-check --experimental-corrupt-check-time 2s "
        + "--experimental-compact-hash-check-enabled=true --experimental-compact-hash-check-time=3s")]
    [InlineData("--feature-gates=InitialCorruptCheck=true,CompactHashCheck=1 --corrupt-check-time 2s --compact-hash-check-time 3s")]
    public void The_names_of_etcd_3_5_and_3_6_mean_the_same(string flags) => Read(flags).ShouldBe(new HashCheckOptions
    {
        AtStart = true,
        StopsIfDifferent = true,
        Interval = TimeSpan.FromSeconds(2),
        CompactionInterval = TimeSpan.FromSeconds(3),
    });

    [Fact]
    public void All_checks_can_be_switched_off() =>
        Read("--experimental-initial-corrupt-check=false --corrupt-check-time 0s --compact-hash-check-time 1s")
            .ShouldBe(HashCheckOptions.Off);

    [Fact]
    public void Other_feature_gates_get_a_warning() =>
        ServeOptions.ReadFlags("--feature-gates", "SetMemberLocalAddr=true,InitialCorruptCheck=true").Warnings
            .ShouldBe(["these --feature-gates have no effect here: SetMemberLocalAddr"]);

    [Theory]
    [InlineData("--corrupt-check-time 5", "--corrupt-check-time '5': it must be 0, or a time of at least 100ms, such as 5m")]
    [InlineData("--feature-gates InitialCorruptCheck", "--feature-gates 'InitialCorruptCheck': it must be NAME=true or NAME=false")]
    public void A_malformed_value_is_named_with_its_rule(string flags, string message) =>
        Should.Throw<CommandFailedException>(() => Read(flags)).Message.ShouldBe(message);

    private static HashCheckOptions Read(string flags) => ServeOptions.ReadFlags(flags.Split(' ')).ToNodeOptions().HashChecks;
}
