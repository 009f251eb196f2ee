using Xunit;

namespace Tenure.Tooling.Fixture;

/// <summary>Tests that would pass the second time. Each start adds a line to a file in the folder FIXTURE_NOTES.</summary>
public sealed class FailingOnce
{
    private static readonly string Notes = Environment.GetEnvironmentVariable("FIXTURE_NOTES")!;

    [Theory]
    [InlineData("(a|b) & \"c\"")]
    public void Late(string text)
    {
        if (IsFirstStart(nameof(Late))) throw new TimeoutException($"No response to {text}.");
    }

    [Fact]
    public void Wrong() => Assert.False(IsFirstStart(nameof(Wrong)), "Two leaders.");

    [Fact]
    [Trait("Category", "Liveness")]
    public void Marked()
    {
        if (IsFirstStart(nameof(Marked))) throw new TimeoutException();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Wide() => Assert.False(IsFirstStart(nameof(Wide)));

    [Fact]
    public void Untidy()
    {
        string[] folders = [Path.GetTempPath(), Environment.GetEnvironmentVariable("TENURE_MEMORY_FOLDER")!];
        foreach (string folder in folders) File.WriteAllText(Path.Combine(folder, "left"), "");
        File.WriteAllLines(Path.Combine(Notes, nameof(Untidy)), folders);
        if (File.Exists(Path.Combine(Notes, "crash"))) Environment.Exit(1);
    }

    private static bool IsFirstStart(string test)
    {
        string file = Path.Combine(Notes, test);
        File.AppendAllLines(file, ["started"]);
        return File.ReadAllLines(file).Length == 1;
    }
}
