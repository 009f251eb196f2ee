using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Tenure.EntityFrameworkCore.Tests.Generated.Registered;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Matrix;

public sealed class PostgresMatrixTests(ITestOutputHelper output) : MatrixTests(Engine.Postgres, output);

public sealed class MariaDbMatrixTests(ITestOutputHelper output) : MatrixTests(Engine.MariaDb, output);

public sealed class SqliteMatrixTests(ITestOutputHelper output) : MatrixTests(Engine.Sqlite, output);

/// <summary>Runs each way to the database with each builder, kind of work and fault: see docs/dev/verification.md.</summary>
public abstract class MatrixTests(Engine engine, ITestOutputHelper output)
{
    private const string CellsVariable = "TENURE_CELLS";

    /// <summary>A prime, so that the slice has all values of each dimension.</summary>
    private const int Stride = 67;

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public Task A_slice_of_the_cells_has_one_effect_or_a_refusal() => RunAsync(Cell.Of(engine).Where((_, index) => index % Stride == 0));

    [SkippableFact]
    [Trait("Category", "All")]
    [Trait("Category", "Liveness")]
    public Task Each_cell_has_one_effect_or_a_refusal()
    {
        string[] words = Environment.GetEnvironmentVariable(CellsVariable)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return RunAsync(Cell.Of(engine).Where(cell => !words.Except($"{cell}".Split(' ')).Any()));
    }

    private static async Task CreateAsync(Lane lane, Place place)
    {
        if (place != Place.Main) return;
        await Books.CreateAsync(lane, place);
        if (lane.Server.Dialect == SqlDialect.PostgreSql) CellHost.CreateStorage(lane.Direct[place], createsSchema: true);
        if (lane.Server.Dialect != SqlDialect.Sqlite) return;

        // In a cell that fails, a connection waits for the lock of its own run.
        string text = $"{lane.Direct[place].ConnectionString};Default Timeout=5";
        lane.Direct[place] = new(text, SqliteFactory.Instance.CreateDataSource(text));
    }

    private async Task RunAsync(IEnumerable<Cell> cells)
    {
        Cell[][] hosts = [.. cells.GroupBy(CellHost.KeyOf).Select(group => group.ToArray()).OrderByDescending(group => group.Length)];
        ConcurrentQueue<(Cell Cell, string Problem)> failed = [];
        await Search.RunAsync(engine, [.. Enumerable.Range(0, hosts.Length)], CreateAsync, async (lane, index) =>
        {
            await using CellHost host = new(hosts[index][0], lane);
            foreach (Cell cell in hosts[index])
            {
                CellTrial trial = new(cell, lane);
                Exception? error = await Record.ExceptionAsync(() => host.RunAsync(trial).WaitAsync(Eventually.Deadline));
                if (error is not null) Assert.Fail($"{cell} has not ended after {trial.Attempts} attempts: {error}\n{trial.Error}");
                if (await trial.JudgeAsync() is { } problem) failed.Enqueue((cell, problem));
            }
        });

        string summary = $"{failed.Count} of {hosts.Sum(group => group.Length)} cells have failed on {engine}.";
        output.WriteLine(summary);
        IEnumerable<string> kinds = failed.GroupBy(each => (each.Cell.Way, each.Problem.Split(':')[0])).OrderBy(kind => kind.Key)
            .Select(kind => $"{kind.Count()} like {kind.First().Cell}, {kind.First().Problem}");
        string advice = $"To run some cells of the whole matrix, set {CellsVariable} to words of their names.";
        if (!failed.IsEmpty) Assert.Fail(string.Join('\n', [summary, .. kinds, advice]));
    }
}
