using System.Collections;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>What a database has committed.</summary>
/// <param name="Rows">All that ticks change, sorted, and without generated keys.</param>
/// <param name="Memos">The numbers of the side writes.</param>
internal sealed record Snapshot(List<string> Rows, List<int> Memos)
{
    public bool HasRowsOf(Snapshot other) => Rows.SequenceEqual(other.Rows);

    public string DifferenceFrom(Snapshot other) => $"extra [{Except(other)}], missing [{other.Except(this)}]";

    private string Except(Snapshot other)
    {
        List<string> rest = [.. Rows];
        foreach (string row in other.Rows) rest.Remove(row);
        return string.Join(", ", rest);
    }
}

/// <summary>Creates, resets and reads the tables of the jobs. It never reads Tenure's tables.</summary>
internal sealed class Tables(Lane lane, Place place, int trial)
{
    /// <summary>Tenure never touches this database.</summary>
    public const Place OfOracle = Place.TenantDatabase;

    /// <summary>Rows for side writes to update, more than any trial needs.</summary>
    private static readonly string BlankMemos = string.Join(", ", Enumerable.Range(1, 80).Select(id => $"({-id}, 0)"));

    /// <summary>The initial keys are negative, so that they never meet generated ones.</summary>
    private readonly (string Name, string Columns, string Rows)[] _tables =
    [
        ("counters", "amount, shadow", "(id, amount, version, shadow) VALUES (-1, 10, 0, 0), (-2, 200, 0, 0)"),
        ("customers", "amount", "(id, amount) VALUES (-1, 10), (-2, 200)"),
        ("purchases", "amount, customerid", "(id, amount, customerid) VALUES (-1, 10, -1), (-2, 200, -2)"),
        ("bills", "amount, customerid", "(id, amount, customerid) VALUES (-1, 10, -1), (-2, 200, -2)"),
        ("items", "amount, (SELECT amount FROM bills WHERE id = billid)", "(id, amount, billid) VALUES (-1, 1, -1)"),
        ("payments", "amount", "VALUES (-1, 10), (-2, 200)"),
        ("accounts", "amount", "VALUES (-1, 10)"),
        Holder("with_bytes", "'a'"),
        Holder("with_list", lane.Server.Dialect == SqlDialect.PostgreSql ? "'{1}'" : "'[1]'"),
        Holder("with_owned", "1"),
        Holder("with_complex", "1"),
        Holder("with_converted", "1"),
        Holder("with_json", """'{"Number":1}'"""),
    ];

    public static async Task CreateAsync(Lane lane, Place place)
    {
        if (place is not (Place.Main or OfOracle)) return;
        await lane.CreateEmptyAsync(place);
        await using Sales sales = new(Options<Sales>());
        await using Accounting accounting = new(Options<Accounting>());
        await sales.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();
        await accounting.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();
        await sales.Database.GetDbConnection().ExecuteAsync(
            $"INSERT INTO memos VALUES {BlankMemos}; {WritingFunction(lane.Server.Dialect)}");

        DbContextOptions<T> Options<T>()
            where T : DbContext
        {
            DbContextOptionsBuilder<T> options = new();
            lane.Server.Configure(options, lane.Direct[place].ConnectionString, retries: false);
            return (place == OfOracle ? options : options.UseTableGuards()).Options;
        }
    }

    public async Task ResetAsync()
    {
        await using DbConnection connection = lane.Direct[place].Source.CreateConnection();
        string refill = string.Concat(
            _tables.Select(table => $"DELETE FROM {table.Name}; INSERT INTO {table.Name} {table.Rows};"));
        await connection.ExecuteAsync(
            $"BEGIN; {refill} DELETE FROM memos WHERE id > 0; UPDATE memos SET amount = 0 WHERE amount > 0; COMMIT");
    }

    public async Task<Snapshot> ReadAsync()
    {
        using IDisposable observer = Leadership.Suppress();
        await using DbConnection connection = await lane.Direct[place].Source.OpenConnectionAsync();
        await using DbCommand command = connection.CreateCommand();
        command.CommandText =
            string.Concat(_tables.Select(table => $"SELECT '{table.Name}', {table.Columns} FROM {table.Name};"))
            + $"SELECT 'shipments' FROM shipments WHERE amount = {trial};"
            + "SELECT 'memos', amount FROM memos WHERE amount > 0";
        await using DbDataReader reader = await command.ExecuteReaderAsync();
        Snapshot snapshot = new([], []);
        do
        {
            while (await reader.ReadAsync())
            {
                object[] values = new object[reader.FieldCount];
                reader.GetValues(values);
                if (values[0] is "memos") snapshot.Memos.Add(reader.GetInt32(1));
                else snapshot.Rows.Add(Format(values));
            }
        }
        while (await reader.NextResultAsync());
        snapshot.Rows.Sort(StringComparer.Ordinal);
        return snapshot;
    }

    private static string WritingFunction(SqlDialect dialect) => dialect switch
    {
        SqlDialect.PostgreSql => "CREATE FUNCTION add_memo(n int) RETURNS int LANGUAGE sql "
            + "AS 'INSERT INTO memos (amount) VALUES (n) RETURNING amount'",
        SqlDialect.MySql =>
            "CREATE FUNCTION add_memo(n int) RETURNS int BEGIN INSERT INTO memos (amount) VALUES (n); RETURN n; END",
        _ => "",
    };

    private static (string, string, string) Holder(string table, string content) =>
        (table, "amount, content", $"(id, amount, content) VALUES (-1, 10, {content})");

    private static string Format(object value) =>
        value is IList list ? string.Join(' ', list.Cast<object>().Select(Format)) : $"{value}";
}
