using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private static Use[] Commands =>
    [
        Of("command counts changed rows", async c => await (await c.OpenAsync()).Command(Raise).ExecuteNonQueryAsync()),
        Of("command changes no row", async c => await (await c.OpenAsync()).Command($"{Raise} WHERE id = 9").ExecuteNonQueryAsync()),
        Of("command executes a query", async c => await (await c.OpenAsync()).Command(Names).ExecuteNonQueryAsync()),
        Of("command adds up two writes", async c => await (await c.OpenAsync()).Command($"{Raise}; {NoteA}").ExecuteNonQueryAsync()),
        Of("scalar has the driver's type", async c => (await (await c.OpenAsync()).Command(Sum).ExecuteScalarAsync())!.GetType().Name),
        Of("scalar without a row", async c => await (await c.OpenAsync()).Command("SELECT id FROM notes").ExecuteScalarAsync()),
        Of("scalar that is null", async c => await (await c.OpenAsync()).Command("SELECT max(id) FROM notes").ExecuteScalarAsync()),
        Of("scalar of a write", async c => await (await c.OpenAsync()).Command(NoteA).ExecuteScalarAsync()),
        Of("scalar after a write", async c => await (await c.OpenAsync()).Command($"{NoteA}; {CountNotes}").ExecuteScalarAsync()),
        Of("scalar before a write", async c => await (await c.OpenAsync()).Command($"{CountNotes}; {NoteA}").ExecuteScalarAsync()),
        Of("scalar of returned rows", async c => await (await c.OpenAsync()).Command(Returning).ExecuteScalarAsync()),
        Of("parameter that is null", async c =>
            await (await c.OpenAsync()).Command("INSERT INTO notes (body) VALUES (@body)").With("body", null).ExecuteNonQueryAsync()),
        Of("parameter that contains SQL", async c => await (await c.OpenAsync()).Command("INSERT INTO notes (body) VALUES (@body)")
            .With("body", "'; COMMIT; SET x = 1 --").ExecuteNonQueryAsync()),
        Of("parameters by position", async c => await (await c.OpenAsync())
            .Command(c.Site.Choose($"{Raise} WHERE id = $1", $"{Raise} WHERE id = ?", ""))
            .With("", 2).ExecuteNonQueryAsync()).On(Pg | Maria),
        Of("parameter with bytes", async c =>
            await (await c.OpenAsync()).Command("SELECT @bytes").With("bytes", new byte[] { 0, 1, 255 }).ExecuteScalarAsync()),
        Sync("synchronous commands", c =>
        {
            c.Sql.Open();
            return (c.Sql.Command(Raise).ExecuteNonQuery(), c.Sql.Command(Sum).ExecuteScalar());
        }),
        Sync("commands through the interfaces", c =>
        {
            c.ByInterface.Open();
            using IDbCommand command = c.ByInterface.CreateCommand();
            command.CommandText = Raise;
            return command.ExecuteNonQuery();
        }),
        Of("prepared command runs for each value", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command("INSERT INTO notes (body) VALUES (@body)").With("body", "a");
            await command.PrepareAsync();
            int first = await command.ExecuteNonQueryAsync();
            command.Parameters[0].Value = "b";
            return (first, await command.ExecuteNonQueryAsync(), command.Parameters.Count);
        }),
        Of("command gets another text", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command(Raise);
            await command.ExecuteNonQueryAsync();
            string text = command.CommandText;
            command.CommandText = Sum;
            return (text, await command.ExecuteScalarAsync());
        }),
        Of("command keeps its properties", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command(Raise);
            command.CommandTimeout = 77;
            await command.ExecuteNonQueryAsync();
            return (command.CommandTimeout, command.CommandType, command.Connection == c.Sql, command.Transaction is null);
        }),
        Of("command outlives a close", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command(Raise);
            await command.ExecuteNonQueryAsync();
            await c.Sql.CloseAsync();
            await c.Sql.OpenAsync();
            return await command.ExecuteNonQueryAsync();
        }),
        Of("command moves to another connection of the data source", async c =>
        {
            await using DbConnection other = await c.Source.OpenConnectionAsync();
            await using DbCommand command = (await c.OpenAsync()).Command(Raise);
            command.Connection = other;
            await c.Sql.CloseAsync();
            return (await command.ExecuteNonQueryAsync(), command.Connection == other);
        }),
        Of("command with a cancelled token", async c =>
            (await CatchAsync(async () => await (await c.OpenAsync()).Command(Raise).ExecuteNonQueryAsync(new CancellationToken(true))),
                await c.Sql.NoteAsync("after"))),
        Of("cancel of an idle command", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command(Raise);
            command.Cancel();
            return await command.ExecuteNonQueryAsync();
        }),
        Of("command on a closed connection", c => c.Sql.Command(Raise).ExecuteNonQueryAsync()).Throws().AtomicMayRefuse(),
        Of("command with a syntax error", async c => await (await c.OpenAsync()).Command("UPDATE items SET").ExecuteNonQueryAsync())
            .Throws(),
        Of("state of a connection", async c =>
        {
            ConnectionState first = c.Sql.State;
            ConnectionState second = (await c.OpenAsync()).State;
            await c.Sql.CloseAsync();
            await c.Sql.CloseAsync();
            return (first, second, c.Sql.State);
        }),
        Of("events of a connection", async c =>
        {
            List<ConnectionState> states = [];
            c.Sql.StateChange += (_, change) => states.Add(change.CurrentState);
            await c.Sql.NoteAsync("a");
            // Only MySqlConnector reports that it is connecting.
            return states.Except([ConnectionState.Connecting]);
        }),
        Of("names of a connection", async c => ((await c.OpenAsync()).Database, c.Sql.ServerVersion, c.Sql.ConnectionTimeout)),
        Of("schema of a connection", async c => (await (await c.OpenAsync()).GetSchemaAsync("MetaDataCollections")).Rows.Count),
        Of("provider factory of a connection", async c => DbProviderFactories.GetFactory(await c.OpenAsync())?.GetType().Name),
        Of("injected connection is disposed of early", async c =>
        {
            await using (DbConnection connection = await c.OpenAsync()) await connection.NoteAsync("a");
            return await c.Db.NoteAsync("b");
        }),
        Of("data source opens a connection for each call", async c =>
        {
            await using (DbConnection first = await c.Source.OpenConnectionAsync()) await first.NoteAsync("a");
            await using DbConnection second = await c.Source.OpenConnectionAsync();
            return await second.CountNotesAsync();
        }),
        Sync("data source opens synchronously", c =>
        {
            using DbConnection connection = c.Source.OpenConnection();
            return connection.Execute(Raise);
        }),
        Of("two connections take turns", async c =>
        {
            await using DbConnection other = await c.Source.OpenConnectionAsync();
            await (await c.OpenAsync()).NoteAsync("a");
            await other.NoteAsync("b");
            return (await c.Sql.CountNotesAsync(), await other.CountNotesAsync());
        }),
        Of("data source's command writes", c => c.Source.CreateCommand(Raise).ExecuteNonQueryAsync()),
        Of("data source's command reads", c => c.Source.CreateCommand(Names).RowsAsync()),
        Of("data source's command runs twice", async c =>
        {
            await using DbCommand command = c.Source.CreateCommand($"{Raise} WHERE id = @id").With("id", 1);
            return (await command.ExecuteNonQueryAsync(), await command.ExecuteNonQueryAsync());
        }),
        Of("batch is chosen if there is one", async c => (await c.OpenAsync()).CanCreateBatch
            ? await c.Sql.CreateBatch().With(NoteA, NoteB).ExecuteNonQueryAsync()
            : await c.Sql.ExecuteAsync($"{NoteA}; {NoteB}")),
        Of("batch writes", async c => await (await c.OpenAsync()).CreateBatch()
            .With(Raise, NoteA).ExecuteNonQueryAsync()).On(Pg | Maria).AnyRunMayRefuse(),
        Of("batch reads", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).CreateBatch().With(Names, Sum).ExecuteReaderAsync();
            return await reader.RowsAsync();
        }).On(Pg | Maria).AnyRunMayRefuse(),
        Of("batch of a data source", c => c.Source.CreateBatch().With(Raise, NoteA).ExecuteNonQueryAsync()).On(Pg).AnyRunMayRefuse(),
        Of("batch of the context's connection", async c =>
        {
            await c.Database.OpenConnectionAsync();
            return await c.Own.CreateBatch().With(Raise, NoteA).ExecuteNonQueryAsync();
        }).On(Pg | Maria).AtomicMayRefuse(),
        Of("batch is rolled back", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await using DbBatch batch = c.Sql.CreateBatch().With(Raise, NoteA);
            batch.Transaction = transaction;
            await batch.ExecuteNonQueryAsync();
            await transaction.RollbackAsync();
        }).On(Pg | Maria).AnyRunMayRefuse(),
    ];

    private static Use[] Readers =>
    [
        Of("reader has all rows", async c => await (await c.OpenAsync()).Command("SELECT * FROM items ORDER BY id").RowsAsync()),
        Of("reader has two results", async c => await (await c.OpenAsync()).Command($"{Names}; {Sum}").RowsAsync()),
        Of("reader with SingleRow", async c => await (await c.OpenAsync()).Command(Names).RowsAsync(CommandBehavior.SingleRow)),
        Of("reader with SingleResult", async c =>
            await (await c.OpenAsync()).Command($"{Names}; {NoteA}; {Sum}").RowsAsync(CommandBehavior.SingleResult)),
        Of("reader with SequentialAccess", async c =>
            await (await c.OpenAsync()).Command("SELECT id, name FROM items ORDER BY id").RowsAsync(CommandBehavior.SequentialAccess)),
        Of("reader with SchemaOnly", async c => await (await c.OpenAsync()).Command(Names).RowsAsync(CommandBehavior.SchemaOnly)),
        Of("reader with CloseConnection", c => ReadAndCloseAsync(c, Names)),
        Of("writing reader with CloseConnection", c => ReadAndCloseAsync(c, Returning)),
        Of("reader describes its columns", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command("SELECT id, name FROM items").ExecuteReaderAsync();
            return (reader.HasRows, reader.FieldCount, reader.GetName(1), reader.GetOrdinal("name"), reader.GetFieldType(0).Name,
                reader.GetDataTypeName(1), (await reader.GetColumnSchemaAsync()).Select(column => column.ColumnName).ToList());
        }),
        Of("reader has typed values", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command("SELECT id, name, NULL FROM items").ExecuteReaderAsync();
            await reader.ReadAsync();
            return (await reader.GetFieldValueAsync<int>(0), await reader.GetTextReader(1).ReadToEndAsync(), await reader.IsDBNullAsync(2));
        }),
        Of("reader fills a DataTable", async c =>
        {
            using DataTable table = new();
            table.Load(await (await c.OpenAsync()).Command("SELECT id, name FROM items ORDER BY id").ExecuteReaderAsync());
            return table.Rows.Cast<DataRow>().Select(row => row.ItemArray);
        }),
        Of("reader is enumerated", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Names).ExecuteReaderAsync();
            return reader.Cast<IDataRecord>().Select(row => row["name"]).ToList();
        }),
        Of("reader is closed early", async c =>
        {
            await using (DbDataReader reader = await (await c.OpenAsync()).Command(Names).ExecuteReaderAsync()) await reader.ReadAsync();
            return await c.Sql.NoteAsync("a");
        }),
        Of("reader is left open", async c => await (await (await c.OpenAsync()).Command(Names).ExecuteReaderAsync()).ReadAsync())
            .AtomicMayRefuse(),
        Of("writing reader returns its rows", async c => await (await c.OpenAsync()).Command(Returning).RowsAsync()),
        Of("writing reader counts its rows", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Raise).ExecuteReaderAsync();
            await reader.CloseAsync();
            return (reader.RecordsAffected, reader.IsClosed);
        }),
        Of("writing reader is not read", async c =>
        {
            await (await (await c.OpenAsync()).Command(Returning).ExecuteReaderAsync()).DisposeAsync();
            return await c.Sql.CountNotesAsync();
        }),
        Of("writing reader is left open", async c =>
            await (await (await c.OpenAsync()).Command(Returning).ExecuteReaderAsync()).RowsAsync())
            .AtomicMayRefuse(),
        Of("writing reader ends with its connection", async c =>
        {
            await (await (await c.OpenAsync()).Command(Returning).ExecuteReaderAsync()).ReadAsync();
            await c.Sql.CloseAsync();
            return await c.Db.Notes.CountAsync();
        }).On(Pg | Maria).AtomicMayRefuse(),
        Of("writing reader is followed by an exception", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Returning).ExecuteReaderAsync();
            await reader.ReadAsync();
            throw new OutOfStockException();
        }).Throws(),
        Of("writing reader's rows are seen by another connection", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Returning).ExecuteReaderAsync();
            return (await reader.RowsAsync(), await c.Db.Notes.CountAsync());
        }).AtomicMayRefuse(),
        Of("writing reader's rows are changed by another connection", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command($"{Raise} WHERE id = 1; {Names}").ExecuteReaderAsync();
            await reader.RowsAsync();
            return await c.Database.ExecuteSqlRawAsync(Raise);
        }).AtomicMayRefuse(),
        Of("writing reader fails in its second statement", async c =>
            await (await c.OpenAsync()).Command($"{Returning}; {Duplicate}").RowsAsync()).Throws(),
        Of("reader's loop writes on a second connection", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Names).ExecuteReaderAsync();
            while (await reader.ReadAsync()) await c.ByInterface.NoteAsync(reader.GetString(0));
        }).AtomicMayRefuse(),
        Of("reader's loop writes on the same connection", async c =>
        {
            await using DbDataReader reader = await (await c.OpenAsync()).Command(Names).ExecuteReaderAsync();
            while (await reader.ReadAsync()) await c.Sql.NoteAsync(reader.GetString(0));
        }).On(Lite).AtomicMayRefuse(),
    ];

    private static async Task<object> ReadAndCloseAsync(Code c, string sql)
    {
        DbDataReader reader = await (await c.OpenAsync()).Command(sql).ExecuteReaderAsync(CommandBehavior.CloseConnection);
        (ConnectionState during, List<object[]> rows) = (c.Sql.State, await reader.RowsAsync());
        await reader.DisposeAsync();
        return (during, rows, c.Sql.State, await c.Sql.NoteAsync("after"));
    }
}
