namespace Tenure.AspNetCore.Tests;

/// <summary>Runs the program of docs/library/elect-a-leader.md unchanged, as processes.</summary>
public sealed class LeaderServiceSampleTests
{
    private static string Program => SampleSuite.Built("LeaderService");

    [Fact]
    public void The_page_has_the_whole_sample() => new ManualPage("docs/library/elect-a-leader.md").Blocks("csharp").Single()
        .ShouldBe(File.ReadAllText(Path.Combine(SourceTree.Root, "samples/LeaderService/Program.cs")));

    [Fact]
    [Trait("Category", "All")]
    public async Task The_leader_writes_and_steps_down_through_a_standby_which_logs_the_change()
    {
        using TempFolder folder = new();
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        (await Command.RunAsync("dotnet", [Program, "provision"], workingDirectory: folder.FullName)).ShouldSucceed();

        await using ChildProcess a = Start(first);
        await Eventually.IsTrueAsync("a price", async token => await client.GetStringAsync(Url(first, "/price"), token) != "");
        await using ChildProcess b = Start(second);
        await b.Output.WaitForAsync(line => NamesLeader(line, first), "the standby knows the leader");

        using HttpResponseMessage response = await client.PostAsync(Url(second, "/step-down"), content: null);

        (await response.Content.ReadAsStringAsync()).ShouldBe("true");
        await a.Output.WaitForAsync(line => NamesLeader(line, second), "the former leader knows the next");
        await Eventually.IsTrueAsync("the next leader knows of its victory", async token =>
            (await client.GetStringAsync(Url(second, "/leader"), token)).Contains("\"isLeader\":true", StringComparison.Ordinal));

        ChildProcess Start(PortLease port) =>
            ChildProcess.Start("dotnet", [Program, "--urls", Url(port)], workingDirectory: folder.FullName);
    }

    private static string Url(PortLease port, string path = "") => $"http://127.0.0.1:{port.Number}{path}";

    private static bool NamesLeader(string line, PortLease port) =>
        line.Contains("Leader: ", StringComparison.Ordinal) && line.Contains(Url(port), StringComparison.Ordinal);
}
