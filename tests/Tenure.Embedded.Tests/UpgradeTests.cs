using System.Globalization;
using Tenure.Node.Recovery;

namespace Tenure.Embedded.Tests;

/// <summary>Clusters that an earlier release has founded.</summary>
public sealed class UpgradeTests
{
    /// <summary>The server wrote these directories. An embedded member had the same format, and derived its ids in the same way.</summary>
    [Theory]
    [MemberData(nameof(Released.All), MemberType = typeof(Released))]
    public void A_directory_of_each_release_fits_its_list(string commit)
    {
        using TempFolder folder = new();
        EmbeddedOptions options = new() { Name = "n1", Cluster = "tenure-cluster", Peers = { ["n1"] = "127.0.0.1:20943" } };
        options.DataDirectory = Path.Combine(new Released(commit).Copy("cluster", folder), "n1");
        using MemberDirectory directory = new(options.DataDirectory);

        StoppedMember stored = directory.Read().ShouldNotBeNull();

        MemberSetup setup = new(options, stored);
        setup.Self.Members.Select(member => member.Name).ShouldBe(["n0", "n1", "n2"], ignoreOrder: true);
        setup.Self.HasData().ShouldBeTrue();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    [Trait("Category", "Liveness")]
    public async Task One_deployment_upgrades_a_cluster_and_adds_a_secret_and_then_a_lost_disk_is_replaced()
    {
        string previous = Released.Previous.Command;
        using TempFolder machines = new();
        await using Replicas replicas = new();
        replicas.Release += options => options.Secret = "0123456789abcdef0123456789abcdef";
        string peers = string.Join(',', "abc".Select(name => $"{name}=127.0.0.1:{replicas.PortOf(name)}"));
        await using ChildProcess a = Run('a'), b = Run('b'), c = Run('c');
        ChildProcess[] old = [a, b, c];
        await Eventually.IsTrueAsync("an old member leads", () => old.Any(run => run.Output.Lines.Count > 0));

        foreach ((char name, ChildProcess run) in "abc".Zip(old))
        {
            run.Send(Signal.Terminate);
            await run.WaitForExitAsync();
            await replicas.StartAsync($"{name}", "abc");
            await replicas.WriteAsync(name, $"written by {name}");
        }

        await replicas.LeaderAsync(
            above: old.SelectMany(run => run.Output.Lines).Max(line => long.Parse(line, CultureInfo.InvariantCulture)));
        await replicas.StopAsync("a");
        replicas.LoseDisk('a');
        await replicas.StartAsync("a", "abc");
        await replicas.SeesAsync('a', voters: "abc");
        (await replicas.ReadAsync('a')).ShouldBe("written by c");

        ChildProcess Run(char name) => ChildProcess.Start(
            "dotnet",
            [
                previous, "run", "work", "--peers", peers, "--name", $"{name}", "--data-dir", replicas.DirectoryOf(name),
                "--", "sh", "-c", "echo $TENURE_TOKEN; exec sleep 600",
            ],
            new Dictionary<string, string> { ["XDG_STATE_HOME"] = machines[$"{name}"] });
    }
}
