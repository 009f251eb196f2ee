using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Node.Peers;

namespace Tenure.Embedded.Tests;

public sealed class EmbeddedSettingsTests : SettingsSuite<EmbeddedOptions>
{
    /// <summary>A cluster leader's lease relies on followers that wait for the configured timeout.</summary>
    [Fact]
    public void An_automatic_timeout_is_never_below_the_configured_one()
    {
        EmbeddedOptions options = new()
        {
            Name = "a",
            Peers = { ["a"] = "127.0.0.1:7001", ["b"] = "127.0.0.1:7002" },
            HeartbeatInterval = TimeSpan.FromMilliseconds(10),
            AutoElectionTimeout = true,
        };

        new MemberSetup(options, stored: null).ToNodeOptions(default, PeerStreams.Plain, hooks: null)
            .Tuning!.Min.ShouldBe(options.ElectionTimeout);
    }

    protected override void Use(LeaderElectionBuilder election, IConfiguration section) => election.UseEmbedded(section);
}
