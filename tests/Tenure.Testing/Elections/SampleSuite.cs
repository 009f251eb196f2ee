using System.Text.RegularExpressions;

namespace Tenure.Testing;

/// <summary>A sample against its real service, as its line in samples/README.md says.</summary>
public abstract partial class SampleSuite
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task When_the_one_that_leads_is_ended_another_leads()
    {
        string[] place = await ArgumentsAsync();
        List<ChildProcess> workers = [.. Workers.Select(own => Start([.. place, .. own]))];
        try
        {
            (ChildProcess first, long token) = await LeaderAsync(workers, above: 0);

            first.Send(Signal.Interrupt);

            (await first.WaitForExitAsync()).ShouldBe(0, first.Output.ToString());
            (ChildProcess next, _) = await LeaderAsync(workers, above: token);
            next.ShouldNotBe(first);
        }
        finally
        {
            foreach (ChildProcess worker in workers) await worker.DisposeAsync();
        }
    }

    /// <summary>The sample's folder and project.</summary>
    protected abstract string Sample { get; }

    /// <summary>What each of them is told besides where the service is; so many are started.</summary>
    protected virtual IReadOnlyList<string[]> Workers => [[], []];

    /// <summary>The arguments that say where the service is; skips the test where there is none.</summary>
    protected abstract Task<string[]> ArgumentsAsync();

    /// <summary>The first that says it leads with a higher token than that.</summary>
    private static async Task<(ChildProcess Leader, long Token)> LeaderAsync(IEnumerable<ChildProcess> workers, long above) =>
        await await Task.WhenAny(
            workers.Select(async worker => (worker, Token(await worker.Output.WaitForAsync(line => Token(line) > above, "it leads")))));

    private static long Token(string line) => Said().Match(line) is { Success: true } said ? long.Parse(said.Groups[1].Value) : 0;

    private ChildProcess Start(string[] arguments) => ChildProcess.Start("dotnet", [Built(Sample), .. arguments]);

    /// <summary>The assembly of a sample, in the configuration of this test.</summary>
    public static string Built(string sample)
    {
        // Our own projects write the configuration in small letters. A sample does not, because it is like a user's project.
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        string built = Path.Combine(
            SourceTree.Root, "samples", sample, "bin", $"{char.ToUpperInvariant(configuration[0])}{configuration[1..]}");
        return Path.Combine(built, "net11.0", $"{sample}.dll");
    }

    [GeneratedRegex("Leading with token ([0-9]+)")]
    private static partial Regex Said();
}
