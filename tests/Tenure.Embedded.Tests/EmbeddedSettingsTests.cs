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

    [Theory]
    [InlineData("web-0=web-0.web:7001, web-1 = [::1]:7001,", "web-0 web-0.web:7001 web-1 [::1]:7001")]
    [InlineData("", "a 10.0.0.1:7001")]
    [InlineData("10.0.0.1:7001", null)]
    [InlineData("a=10.0.0.1:7001,a=10.0.0.2:7001", null)]
    public void One_text_replaces_the_peers_of_a_file(string text, string? expected)
    {
        EmbeddedOptions options = new();
        IConfiguration settings =
            new ConfigurationBuilder().AddInMemoryCollection([new("Peers:a", "10.0.0.1:7001"), new("Peers", text)]).Build();

        bool isRead = ((IOptionTable)options).Settings.Single(setting => setting.Key == "Peers").TryRead(settings.GetSection("Peers"));

        (isRead ? string.Join(' ', options.Peers.Select(peer => $"{peer.Key} {peer.Value}")) : null).ShouldBe(expected);
    }

    protected override void Use(LeaderElectionBuilder election, IConfiguration section) => election.UseEmbedded(section);
}
