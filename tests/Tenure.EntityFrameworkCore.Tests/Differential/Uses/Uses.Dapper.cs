using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private const string ItemById = "SELECT * FROM items WHERE id = @id";

    private static Use[] OfDapper =>
    [
        Of("Dapper maps rows", c => c.Sql.QueryAsync<Item>("SELECT * FROM items ORDER BY id")),
        Sync("Dapper maps rows synchronously", c => c.ByInterface.Query<Item>("SELECT * FROM items ORDER BY id")),
        Of("Dapper maps tuples", c => c.Sql.QueryAsync<(string, int)>("SELECT name, price FROM items ORDER BY id")),
        Of("Dapper maps dynamic rows", c => c.Sql.QueryAsync("SELECT name, price FROM items ORDER BY id")),
        Of("Dapper maps a join", c => c.Sql.QueryAsync<Item, Part, string>(
            "SELECT i.*, p.* FROM items i JOIN parts p ON p.itemid = i.id ORDER BY p.id", (item, part) => $"{item.Name} {part.Name}")),
        Of("Dapper reads the first row", c => c.Sql.QueryFirstAsync<string>(Names)),
        Of("Dapper reads a single row", c => c.Sql.QuerySingleAsync<Item>(ItemById, new { id = 2 })),
        Of("Dapper finds no row", c => c.Sql.QuerySingleOrDefaultAsync<Item>(ItemById, new { id = 9 })),
        Of("Dapper finds too many rows", c => c.Sql.QuerySingleAsync<string>(Names)).Throws(),
        Of("Dapper reads a page", c => c.Sql.QueryAsync<string>($"{Names} LIMIT @take OFFSET @skip", new { take = 1, skip = 1 })),
        Of("Dapper reads a view", c => c.Sql.QueryAsync<string>("SELECT name FROM cheap_items ORDER BY id")),
        Of("Dapper expands a list", c => c.Sql.ExecuteAsync($"{Raise} WHERE id IN @ids", new { ids = new[] { 1, 3 } })).On(Maria | Lite),
        Of("Dapper expands an empty list", c => c.Sql.ExecuteAsync($"{Raise} WHERE id IN @ids", new { ids = Array.Empty<int>() }))
            .On(Maria | Lite),
        Of("Dapper passes an array", c => c.Sql.ExecuteAsync($"{Raise} WHERE id = ANY(@ids)", new { ids = new[] { 1, 3 } })).On(Pg),
        Of("Dapper replaces a literal", c => c.Sql.ExecuteAsync(Raise + " WHERE id = {=id}", new { id = 2 })),
        Of("Dapper has dynamic parameters", c => c.Sql.QuerySingleAsync<Item>(ItemById, new DynamicParameters(new { id = 3 }))),
        Of("Dapper has a DbString", c =>
            c.Sql.ExecuteAsync($"{Raise} WHERE name = @name", new { name = new DbString { Value = "bread", IsAnsi = true, Length = 40 } })),
        Of("Dapper has a command definition", c => c.Sql.ExecuteAsync(new CommandDefinition(Raise, commandTimeout: 50))),
        Of("Dapper inserts", c => c.Sql.NoteAsync("a")),
        Of("Dapper inserts an entity", c => c.Sql.ExecuteAsync("INSERT INTO items VALUES (@Id, @Name, @Price, @Version)", Dates())),
        Of("Dapper inserts a list", c =>
            c.Sql.ExecuteAsync("INSERT INTO notes (body) VALUES (@Body)", new Note[] { new() { Body = "a" }, new() { Body = "b" } })),
        Of("Dapper fails in the middle of a list", c =>
            c.Sql.ExecuteAsync("INSERT INTO items VALUES (@Id, @Name, @Price, @Version)", new[] { Dates(), SecondApple() })).Throws(),
        Sync("Dapper updates synchronously", c => c.ByInterface.Execute($"{Raise} WHERE price > @limit", new { limit = 15 })),
        Of("Dapper deletes with a cascade", c => c.Sql.ExecuteAsync("DELETE FROM items WHERE id = @id", new { id = 1 })),
        Of("Dapper checks a version", async c =>
        {
            const string Update = "UPDATE items SET price = 11, version = version + 1 WHERE id = 1 AND version = 0";
            return (await c.Sql.ExecuteAsync(Update), await c.Sql.ExecuteAsync(Update));
        }),
        Of("Dapper reads its own write", async c => (await c.Sql.NoteAsync("a"), await c.Sql.CountNotesAsync(), c.Sql.State)),
        Of("Dapper leaves an open connection open", async c => (await (await c.OpenAsync()).QueryAsync<string>(Names), c.Sql.State)),
        Of("Dapper closes after a query", async c => (await c.Sql.QueryAsync<string>(Names), c.Sql.State, await c.Sql.NoteAsync("a"))),
        Of("Dapper gets a new key", async c =>
        {
            int id = await c.Sql.ExecuteScalarAsync<int>($"{NoteA} RETURNING id");
            return await c.Sql.QuerySingleAsync<string>("SELECT body FROM notes WHERE id = @id", new { id });
        }),
        Of("Dapper queries a write", c => c.Sql.QueryAsync<string>(Returning)),
        Of("Dapper takes the first row of a write", c => c.Sql.QueryFirstAsync<string>(Returning)),
        Of("Dapper wants one row of a write with two", c => c.Sql.QuerySingleAsync<string>(Returning)).Throws(),
        Of("Dapper cannot map a write's row", c => c.Sql.QueryAsync<int>(Returning)).Throws(),
        Of("Dapper reads several results", async c =>
        {
            await using SqlMapper.GridReader grid = await c.Sql.QueryMultipleAsync($"{Names}; {Sum}");
            return (await grid.ReadAsync<string>(), await grid.ReadSingleAsync<int>());
        }),
        Of("Dapper leaves results unread", async c =>
        {
            await using (var grid = await c.Sql.QueryMultipleAsync($"{Names}; {NoteA}; {Sum}")) await grid.ReadAsync<string>();
            return await c.Sql.CountNotesAsync();
        }),
        Of("Dapper returns a reader", async c =>
        {
            await using DbDataReader reader = await c.Sql.ExecuteReaderAsync(Names);
            return (c.Sql.State, await reader.RowsAsync());
        }),
        Sync("Dapper streams", c => c.Sql.Query<string>(Names, buffered: false).Take(2).ToList()),
        Of("Dapper streams asynchronously", async c => await c.Sql.QueryUnbufferedAsync<string>(Names).ToListAsync()),
        Of("Dapper streams into saves", async c =>
        {
            await foreach (string name in c.Sql.QueryUnbufferedAsync<string>(Names)) await c.Db.NoteAsync(name);
        }).AtomicMayRefuse(),
        Of("Dapper writes for each row", async c =>
        {
            foreach (string name in await c.Sql.QueryAsync<string>(Names)) await c.Sql.NoteAsync(name);
        }),
        Of("Dapper deletes in batches", async c =>
        {
            int batches = 0;
            while (await c.Sql.ExecuteAsync("DELETE FROM parts WHERE id = (SELECT min(id) FROM parts)") > 0) batches++;
            return batches;
        }),
        Of("Dapper meets a duplicate", c => c.Sql.ExecuteAsync(Duplicate)).Throws(),
        Of("Dapper meets a check", c => c.Sql.ExecuteAsync("UPDATE items SET price = -1")).Throws(),
        Of("Dapper meets a foreign key", c => c.Sql.ExecuteAsync("INSERT INTO parts VALUES (9, 9, 'stray')")).Throws(),
        Of("Dapper meets a missing table", c => c.Sql.QueryAsync<int>("SELECT id FROM missing")).Throws(),
        Of("Dapper writes and the code throws", async c =>
        {
            await c.Sql.NoteAsync("a");
            throw new OutOfStockException();
        }).Throws(),
        Of("Dapper updates after a caught duplicate", async c =>
            (await CatchAsync(() => c.Sql.ExecuteAsync(Duplicate)), await c.Sql.ExecuteAsync(Raise))).AtomicMayRefuse(Pg),
        Of("Dapper ends with a caught error", async c =>
            (await c.Sql.NoteAsync("a"), await CatchAsync(() => c.Sql.ExecuteAsync(Duplicate))))
            .AtomicMayRefuse(Pg),
        Of("Dapper probes for a table", async c =>
            (await CatchAsync(() => c.Sql.QueryAsync<int>("SELECT id FROM missing")), await c.Db.NoteAsync("a"))).AtomicMayRefuse(Pg),
        Of("Dapper on the context's connection", async c => (await c.Own.NoteAsync("a"), await c.Db.Notes.CountAsync(), c.Own.State)),
        Of("Dapper reads what the context has saved", async c => (await c.Db.NoteAsync("a"), await c.Sql.CountNotesAsync())),
        Of("Dapper reads beside unsaved changes", async c =>
        {
            c.Db.Add(new Note());
            return (await c.ByInterface.CountNotesAsync(), await c.Db.SaveChangesAsync());
        }),
        Of("Dapper on both injected connections", async c =>
            (await c.Sql.NoteAsync("a"), await c.ByInterface.NoteAsync("b"), await c.Sql.CountNotesAsync())),
        Of("Dapper with a closed connection of the data source", async c =>
        {
            await using DbConnection connection = c.Source.CreateConnection();
            return (await connection.NoteAsync("a"), connection.State == ConnectionState.Closed);
        }),
    ];
}
