using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>The application's database and a second one on the same server, for one run at a time.</summary>
internal sealed class Site(Server server, Engines engine) : IAsyncDisposable
{
    private readonly Dictionary<Place, Tables> _places = [];

    public Server Server => server;

    public Engines Engine => engine;

    public Endpoint Main => _places[Place.Main].Endpoint;

    public Endpoint Second => _places[Place.TenantDatabase].Endpoint;

    /// <summary>The class by which an application injects the driver's own data source.</summary>
    public Type SourceType => Choose(typeof(NpgsqlDataSource), typeof(MySqlDataSource), Main.Source.GetType());

    public T Choose<T>(T postgres, T mariaDb, T sqlite) =>
        engine switch { Engines.Postgres => postgres, Engines.MariaDb => mariaDb, _ => sqlite };

    /// <summary>Returns a closed connection of the driver, as from <c>new</c>.</summary>
    public DbConnection Connect(Endpoint? endpoint = null) => server.NewConnection((endpoint ?? Main).ConnectionString);

    public async Task CreateAsync()
    {
        // A run can wait only for itself, so a long wait would gain nothing.
        if (engine == Engines.MariaDb) await server.SetGlobalAsync("innodb_lock_wait_timeout = 2, GLOBAL lock_wait_timeout = 2");
        foreach (Place place in (Place[])[Place.Main, Place.TenantDatabase])
        {
            await server.CreateAsync("uses", place);
            Endpoint endpoint = server.Connect("uses", place, relay: null);
            if (engine == Engines.Sqlite)
            {
                // This driver's pool keeps pragmas and temporary tables, which would reach the next run.
                string text = $"{endpoint.ConnectionString};Pooling=False;Default Timeout=1";
                endpoint = new(text, SqliteFactory.Instance.CreateDataSource(text));
            }

            DbConnection connection = Connect(endpoint);
            _places[place] = new(engine, endpoint, connection);
            await connection.OpenAsync();
            if (engine == Engines.Postgres) await connection.ExecuteAsync("ALTER ROLE ALL SET lock_timeout = '2s'");
            foreach (string statement in Schema.Create(engine, server.KeyType)) await connection.ExecuteAsync(statement);
            await connection.ExecuteAsync(Schema.Reset);
            await _places[place].TakeAsync();
        }
    }

    /// <summary>Returns the rows of all tables, and puts the first ones back.</summary>
    public async Task<string[]> TakeRowsAsync(Setup setup)
    {
        string[] rows = [.. (await _places[Place.Main].TakeAsync()).Where(row => !IsOfTenure(row))];
        if (setup.Second == SecondDatabase.Unused) return rows;
        string[] second = await _places[Place.TenantDatabase].TakeAsync();

        // Only a write needs a fence.
        await _places[Place.TenantDatabase].DropAsync(second.Where(IsOfTenure));
        return [.. rows, .. second.Where(row => setup.Second == SecondDatabase.Read || !IsOfTenure(row)).Select(row => $"second {row}")];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Tables tables in _places.Values)
        {
            await tables.Connection.DisposeAsync();
            tables.Endpoint.ClearPools?.Invoke();
            await tables.Endpoint.Source.DisposeAsync();
        }

        await server.DisposeAsync();
    }

    private static bool IsOfTenure(string row) => row.StartsWith("tenure", StringComparison.Ordinal);

    private sealed record Tables(Engines Engine, Endpoint Endpoint, DbConnection Connection)
    {
        private string[]? _first;

        /// <summary>A table is listed by its bare name, and each of its rows in brackets.</summary>
        public async Task<string[]> TakeAsync()
        {
            try
            {
                return await ReadAndResetAsync();
            }
            catch (DbException error) when (error is PostgresException { SqlState: "55P03" } or MySqlException { Number: 1205 })
            {
                foreach (string end in await Connection.QueryAsync<string>(Schema.EndWriters(Engine))) await Connection.ExecuteAsync(end);
                Endpoint.ClearPools?.Invoke();
                return [.. await ReadAndResetAsync(), "a transaction that has outlasted the run, with its locks"];
            }
        }

        public async Task DropAsync(IEnumerable<string> tables)
        {
            foreach (string table in tables) await Connection.ExecuteAsync($"DROP TABLE {table}");
        }

        private async Task<string[]> ReadAndResetAsync()
        {
            await using DbCommand read = Connection.Command($"{Schema.WaitForWriters(Engine)}; {Schema.Read}; {Schema.ListTables(Engine)}");
            List<object[]> found = await read.RowsAsync();
            string[] rows = [.. found.Where(row => row.Length > 1).Select(Outcome.Show)];
            string[] tables = [.. found.Where(row => row.Length == 1).Select(row => Outcome.Show(row[0])).Order(StringComparer.Ordinal)];
            if (!rows.SequenceEqual(_first ??= rows)) await Connection.ExecuteAsync(Schema.Reset);
            if (!tables.Contains(Schema.Scratch)) return [.. rows, .. tables];

            await using DbCommand scratch = Connection.Command($"SELECT '{Schema.Scratch}', s.* FROM {Schema.Scratch} s ORDER BY 2");
            rows = [.. rows, .. (await scratch.RowsAsync()).Select(Outcome.Show)];
            await DropAsync([Schema.Scratch]);
            return [.. rows, .. tables];
        }
    }
}
