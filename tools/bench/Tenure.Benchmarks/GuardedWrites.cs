using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Tenure.Benchmarks;

/// <summary>
/// Compares fenced writes to a guarded table with those to an unguarded one. Also compares a request's write to the unguarded
/// table through EF Core, with and without Tenure. All take turns, and each changes one row.
/// </summary>
internal static class GuardedWrites
{
    private const int Rows = 1000;
    private const string Plain = "tenure_benchmark_plain", Guarded = "tenure_benchmark_guarded";
    private const string DropTables = $"DROP TABLE IF EXISTS {Plain}; DROP TABLE IF EXISTS {Guarded}";

    public static async Task<int> RunAsync(string kind, string connectionString, int rounds)
    {
        SqlDialect dialect = kind switch { "postgres" => SqlDialect.PostgreSql, "mysql" => SqlDialect.MySql, _ => SqlDialect.Sqlite };
        SqlFence fence = new($"benchmark-{Environment.ProcessId}");
        FencingToken token = FencingToken.Create(fence.Scope, 1, "benchmark");
        await using ServiceProvider without = Services(dialect, connectionString).BuildServiceProvider();
        await using ServiceProvider with = Services(dialect, connectionString)
            .AddLeaderElection(fence.Scope).UseInMemory().FenceDbContext<Counters>().Services.BuildServiceProvider();
        DbConnection connection = without.GetRequiredService<Counters>().Database.GetDbConnection();
        await connection.OpenAsync();
        await fence.ProvisionAsync(connection);
        await fence.RaiseAsync(connection, token);
        await ExecuteAsync($"{DropTables}; {Create(Plain)}; {Create(Guarded)}");
        await ExecuteAsync(fence.GuardScript(dialect, Guarded));

        await WritePairs.CompareAsync(
            rounds,
            ("fence.ExecuteAsync", () => InTransactionAsync(Plain)),
            ("the same, guarded", () => InTransactionAsync(Guarded)),
            ("with the condition", () => WithConditionAsync(Plain)),
            ("the same, guarded", () => WithConditionAsync(Guarded)),
            ("request", () => InRequestAsync(without)),
            ("the same with Tenure", () => InRequestAsync(with)));
        await ExecuteAsync(DropTables);
        return 0;

        Task InTransactionAsync(string table) =>
            fence.ExecuteAsync(connection, token, (_, transaction, _) => ExecuteAsync(Update(table), transaction));

        Task WithConditionAsync(string table) => ExecuteAsync($"{Update(table)} AND {fence.Condition(connection, token)}");

        async Task ExecuteAsync(string statement, DbTransaction? transaction = null)
        {
            await using DbCommand command = connection.CreateCommand();
            (command.CommandText, command.Transaction) = (statement, transaction);
            DbParameter id = command.CreateParameter();
            (id.ParameterName, id.Value) = ("@id", Random.Shared.Next(1, Rows + 1));
            command.Parameters.Add(id);
            await command.ExecuteNonQueryAsync();
        }
    }

    private static string Create(string table) => $"CREATE TABLE {table} (id int PRIMARY KEY, value bigint); "
        + $"INSERT INTO {table} VALUES {string.Join(',', Enumerable.Range(1, Rows).Select(id => $"({id}, 0)"))}";

    private static string Update(string table) => $"UPDATE {table} SET value = value + 1 WHERE id = @id";

    private static IServiceCollection Services(SqlDialect dialect, string connectionString)
    {
        ServerVersion? version = dialect == SqlDialect.MySql ? ServerVersion.AutoDetect(connectionString) : null;
        return new ServiceCollection().AddLogging().AddDbContext<Counters>(options => _ = dialect switch
        {
            SqlDialect.PostgreSql => options.UseNpgsql(connectionString),
            SqlDialect.MySql => options.UseMySql(connectionString, version),
            _ => options.UseSqlite(connectionString),
        });
    }

    private static async Task InRequestAsync(IServiceProvider services)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        Counters context = scope.ServiceProvider.GetRequiredService<Counters>();
        context.Update(new Counter(Random.Shared.Next(1, Rows + 1), Random.Shared.Next()));
        await context.SaveChangesAsync();
    }

    private sealed record Counter(int Id, long Value);

    private sealed class Counters(DbContextOptions<Counters> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var counter = modelBuilder.Entity<Counter>().ToTable(Plain);
            counter.Property(row => row.Id).HasColumnName("id");
            counter.Property(row => row.Value).HasColumnName("value");
        }
    }
}
