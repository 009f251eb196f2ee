using Tenure.Testing;

namespace Tenure.Cli.Tests.Explain;

/// <summary>Runs the commands of docs/cli/explain.md and docs/cli/explain-code.md.</summary>
[Trait("Category", "All")]
public sealed class ExplainPageTests
{
    [Fact]
    public async Task The_command_prints_the_report_of_the_page()
    {
        ManualPage page = new("docs/cli/explain.md");

        CommandOutput output = await page.RunShellAsync(0, Path.Combine(SourceTree.Root, "tests/Tenure.Explain.Tests/Example"));

        output.ShouldSucceed();
        output.Text.TrimEnd().ShouldBe(page.Blocks("text").Single().TrimEnd());
    }

    [Fact]
    public async Task A_write_under_a_lock_is_reported()
    {
        using TempFolder folder = new();
        Directory.CreateDirectory(folder["src"]);
        await File.WriteAllTextAsync(folder["src/orders.py"], """
            import redis

            def ship(cursor):
                with redis.Redis().lock("orders", timeout=10):
                    cursor.execute("UPDATE orders SET shipped = 1")
            """);

        CommandOutput output = await new ManualPage("docs/cli/explain-code.md").RunShellAsync(0, folder.FullName);

        output.ExitCode.ShouldBe(1, output.ErrorText);
        output.Text.ShouldContain("src/orders.py:5:");
    }
}
