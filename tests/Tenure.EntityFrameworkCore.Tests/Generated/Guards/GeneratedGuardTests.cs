using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Compares what generated guards accept with the manual: see docs/dev/verification.md.</summary>
public sealed class GeneratedGuardTests(ITestOutputHelper output)
{
    private const int UsualCount = 12;
    private const int MaxPrinted = 10;

    [SkippableTheory]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public async Task Generated_guards_accept_exactly_their_writers(Engine engine)
    {
        int[] seeds = [.. Search.ChosenSeeds() ?? Enumerable.Range(1, TestRun.Choose(UsualCount, 1000))];
        ConcurrentQueue<string> violations = [];
        int writes = 0, accepted = 0;

        await Search.RunAsync(engine, seeds, CreateAsync, async (lane, seed) =>
        {
            Guard table = GuardGenerator.Generate(seed);
            DbDataSource database = lane.Direct[Place.Main].Source;
            await CreateTableAsync(table, database, lane.Server.Dialect);
            foreach (GuardedWrite write in table.Writes)
            {
                // On MariaDB and SQLite, a session keeps its tokens until it is closed.
                await using DbConnection session = await database.OpenConnectionAsync();
                Exception? refusal = await Record.ExceptionAsync(() => write.SendAsync(session));
                bool hasLanded = await write.HasLandedAsync(session);
                Interlocked.Increment(ref writes);
                if (hasLanded) Interlocked.Increment(ref accepted);
                if (hasLanded != table.Accepts(write))
                    violations.Enqueue($"Seed {seed}: {table}\n{write}\n{(hasLanded ? "lands" : refusal?.Message)}");
            }
        });

        output.WriteLine($"{engine}: {seeds.Length} guards, {writes} writes, {accepted} accepted, {violations.Count} violations");
        if (!violations.IsEmpty) Assert.Fail(string.Join("\n\n", violations.Take(MaxPrinted)));
    }

    private static Task CreateAsync(Lane lane, Place place) =>
        place == Place.Main ? lane.CreateEmptyAsync(place) : Task.CompletedTask;

    private static async Task CreateTableAsync(Guard table, DbDataSource database, SqlDialect dialect)
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        await connection.ExecuteAsync("""
            DROP TABLE IF EXISTS parcels;
            CREATE TABLE parcels (id integer PRIMARY KEY, tenant varchar(40) NOT NULL, amount integer NOT NULL)
            """);
        foreach (GuardedWrite write in table.Writes) await write.AddRowsAsync(connection);

        SqlFence[] fences = table.Fences;
        foreach (SqlFence fence in fences) await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync(fences[0].GuardScript(dialect, "parcels", new SqlGuardOptions
        {
            AllowInserts = table.AllowsInserts,
            PartitionColumn = table.HasPartitionColumn ? "tenant" : null,
            OtherWriters = fences[1..],
        }));
    }
}
