using System.Globalization;

namespace Tenure.EndToEnd.Tests.Compatibility;

/// <summary>What clients of etcd do by themselves after a refusal must not overload a member.</summary>
[Trait("Category", "All")]
public sealed class RetryTests
{
    /// <summary>Older Go clients have no backoff between two attempts to open a watch.</summary>
    [SkippableFact]
    public async Task A_member_that_has_had_no_majority_refuses_no_watch_at_once()
    {
        await using SingleServer server = new(SingleServer.Tenure);
        await server.StartAsync("""
            --name a --listen-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380
            --initial-advertise-peer-urls http://127.0.0.1:2380 --initial-cluster a=http://127.0.0.1:2380,b=http://127.0.0.1:2381
            """);
        await server.UntilAnswersAsync("http://127.0.0.1:2379/livez");

        // The first watch waits for a leader. The member then knows that waiting is in vain.
        const string Watch = "-o refusal http://127.0.0.1:2379/v3/watch";
        CommandOutput output = await server.ShellAsync(
            $$$"""curl -s --noproxy '*' -w '%{time_total}\n' -d '{"create_request":{"key":"YQ=="}}' {{{Watch}}} {{{Watch}}} {{{Watch}}} >seconds""");

        output.ShouldSucceed();
        File.ReadAllText(server.Folder["refusal"]).ShouldContain("has not caught up with a majority");
        File.ReadAllLines(server.Folder["seconds"]).Min(line => double.Parse(line, CultureInfo.InvariantCulture)).ShouldBeGreaterThan(0.05);
    }
}
