using Tenure.EntityFrameworkCore.Tests.Generated;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

public sealed class PostgresDifferentialTests(ITestOutputHelper output) : DifferentialTests(Engine.Postgres, output);

public sealed class MariaDbDifferentialTests(ITestOutputHelper output) : DifferentialTests(Engine.MariaDb, output);

public sealed class SqliteDifferentialTests(ITestOutputHelper output) : DifferentialTests(Engine.Sqlite, output);

/// <summary>Runs ordinary code without Tenure and in each kind of run, and compares the results: see docs/dev/verification.md.</summary>
public abstract class DifferentialTests(Engine server, ITestOutputHelper output)
{
    private const string UsesVariable = "TENURE_USES";

    /// <summary>It has no factor in common with the number of ways, so that the slice has scripts of each.</summary>
    private const int Stride = 13;

    private readonly Engines _engine = Enum.Parse<Engines>($"{server}");
    private readonly List<Verdict> _verdicts = [];
    private readonly List<string> _problems = [];

    private IEnumerable<Use> OfEngine => Uses.All.Where(use => use.Engines.HasFlag(_engine));

    /// <summary>It leaves out the uses with registrations of their own, whose hosts would take most of the time.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public Task A_slice_of_the_uses_has_the_same_result_or_a_refusal() =>
        RunAsync([.. OfEngine.Where(use => use.Setup == Setup.Usual).Where((_, index) => index % Stride == 0)]);

    [SkippableFact]
    [Trait("Category", "All")]
    [Trait("Category", "Liveness")]
    public Task Each_use_has_the_same_result_or_a_refusal()
    {
        string[] parts = Environment.GetEnvironmentVariable(UsesVariable)?.Split('|') ?? [""];
        return RunAsync([.. OfEngine.Where(use => parts.Any(part => use.Name.Contains(part, StringComparison.OrdinalIgnoreCase)))]);
    }

    private async Task RunAsync(Use[] uses)
    {
        Skip.If(uses.Length == 0, $"{UsesVariable} names no use of this database.");
        uses.Select(use => use.Name).ShouldBeUnique();
        await using Site site = new(await Server.StartAsync(server), _engine);
        await site.CreateAsync();
        foreach ((int number, IGrouping<Setup, Use> group) in uses.GroupBy(use => use.Setup).Index())
        {
            await using Hosts hosts = new(site, group.Key, number);
            Exception? error = await Record.ExceptionAsync(hosts.StartAsync);
            if (error is not null)
            {
                _problems.Add($"{_engine} | the hosts of '{group.First().Name}' do not start | {error}");
                continue;
            }

            string[] before = await site.TakeRowsAsync(group.Key);
            foreach (Use use in group) await CompareAsync(hosts, use, before);
        }

        IEnumerable<string> counts = Enum.GetValues<Verdict>().Select(verdict => $"{verdict} {_verdicts.Count(each => each == verdict)}");
        string totals = $"Totals of {_engine}: {uses.Length} uses, {_verdicts.Count} runs, {string.Join(", ", counts)}.";
        output.WriteLine(totals);
        string advice = $"To run some uses of the whole list, set {UsesVariable} to parts of their names, separated by |.";
        if (_problems.Count > 0) Assert.Fail(string.Join('\n', [$"{_problems.Count} runs differ. {advice}", .. _problems]));
    }

    private async Task CompareAsync(Hosts hosts, Use use, string[] before)
    {
        Outcome baseline = await RunAsync(hosts, use, mode: null);

        // A use with a mistake would fail alike in each mode, and show nothing.
        if (baseline.Error is not null != use.ThrowsOn.HasFlag(_engine))
        {
            _problems.Add($"{_engine} | without Tenure | {use.Name} | WrongUse | {baseline.Beside(baseline)}");
            return;
        }

        Judge judge = new(use, _engine, before, baseline);
        foreach (Mode mode in Enum.GetValues<Mode>())
        {
            Outcome actual = await RunAsync(hosts, use, mode);
            Verdict verdict = judge.Decide(mode, actual);
            _verdicts.Add(verdict);
            if (verdict is Verdict.Same or Verdict.Refused or Verdict.ListedDifference or Verdict.KnownLimit) continue;
            Outcome expected = judge.Expected(mode);
            _problems.Add(
                $"{_engine} | {mode} | {use.Name} | {verdict} | expected: {expected.Beside(actual)} | actual: {actual.Beside(expected)}");
        }
    }

    /// <summary>A run that hangs, or that leaves a lock on the tables, would spoil all later ones.</summary>
    private async Task<Outcome> RunAsync(Hosts hosts, Use use, Mode? mode)
    {
        try
        {
            return await Task.Run(() => hosts.RunAsync(use, mode)).WaitAsync(Eventually.Deadline);
        }
        catch (Exception error)
        {
            string run = $"{_engine} | {mode?.ToString() ?? "without Tenure"} | {use.Name}";
            throw new InvalidOperationException(string.Join('\n', [.. _problems, $"{run} | has not ended, or has left a lock"]), error);
        }
    }
}
