using Tenure.EndToEnd.Tests.Clusters;
using Tenure.EndToEnd.Tests.Readme;

namespace Tenure.EndToEnd.Tests.Clients;

/// <summary>Runs the manual's examples of clients as its reader copies them, only with the address of another member.</summary>
[Collection(Servers.Tenure)]
[Trait("Category", "All")]
public sealed class ClientPageTests(SharedTenure shared)
{
    private const string Page = "docs/reference/server.md";

    [SkippableTheory]
    [InlineData("go", "example.go")]
    [InlineData("python", "example.py")]
    [InlineData("js", "example.js")]
    public async Task An_example_gets_a_token(string language, string name)
    {
        using ClientProgram program = await ClientProgram.PrepareAsync(name, await ExampleAsync(language));
        await using ChildProcess run = program.Start();
        (await run.WaitForExitAsync()).ShouldBe(0, $"{run.Output}\n{run.Errors}");
        run.Output.Lines.ShouldHaveSingleItem().ShouldMatch("^(leads|works) with token [0-9]+$");
    }

    [SkippableFact]
    public async Task The_commands_write_read_and_lock()
    {
        Installed.Program("etcdctl", "etcd-client");
        string[] lines = new ManualPage("docs/server/serve.md").Blocks("sh", "Connect a client").Single().Split('\n');
        string script = string.Join('\n', lines.Where(line => line.StartsWith("etcdctl ", StringComparison.Ordinal)));
        string member = (await shared.Cluster).Members[0].ClientUrl;
        CommandOutput shown = await Command.RunAsync("sh", ["-eu"], $"export ETCDCTL_ENDPOINTS={member}\n{script}\n");
        shown.ShouldSucceed();
        shown.Lines.SkipLast(1).ShouldBe(["OK", "greeting", "hello"]);
        shown.Lines[^1].ShouldMatch("^works with token [0-9]+$");
    }

    /// <summary>The page's only block in this language. A reader's member listens on etcd's port.</summary>
    private async Task<string> ExampleAsync(string language)
    {
        var member = new Uri((await shared.Cluster).Members[0].ClientUrl);
        return ReadmeText.Blocks(language, Page).ShouldHaveSingleItem()
            .Replace("127.0.0.1:2379", member.Authority, StringComparison.Ordinal)
            .Replace("port=2379", $"port={member.Port}", StringComparison.Ordinal);
    }
}
