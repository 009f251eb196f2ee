using Dapper;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private static Use[] Queries =>
    [
        Of("query lists", c => c.Db.Items.OrderBy(item => item.Id).ToListAsync()),
        Sync("query lists synchronously", c => c.Db.Items.OrderBy(item => item.Id).ToList()),
        Of("query without tracking", async c => (await c.Db.Items.AsNoTracking().FirstAsync(item => item.Id == 1), c.Db.Items.Local.Count)),
        Of("query finds by key", async c => (await c.Db.Items.FindAsync(2), await c.Db.Items.FindAsync(9))),
        Of("query finds no single row", c => c.Db.ItemAsync(9)).Throws(),
        Of("query aggregates", async c => (await c.Db.Items.SumAsync(item => item.Price), await c.Db.Notes.AnyAsync())),
        Of("query groups", c => c.Db.Parts.GroupBy(part => part.ItemId).OrderBy(group => group.Key).Select(g => g.Count()).ToListAsync()),
        Of("query pages", c => c.Db.Items.OrderBy(item => item.Id).Skip(1).Take(1).ToListAsync()),
        Of("query has a list of keys", c => c.Db.Items.CountAsync(item => new List<int> { 1, 3 }.Contains(item.Id))),
        Of("query includes children", c => c.Db.Items.Include(item => item.Parts).OrderBy(item => item.Id).ToListAsync()),
        Of("query is split", c => c.Db.Items.Include(item => item.Parts).AsSplitQuery().OrderBy(item => item.Id).ToListAsync()),
        Of("query has a tag with keywords", c => c.Db.Items.TagWith("SET prices; COMMIT the update").CountAsync()),
        Of("query is compiled", c => EF.CompileAsyncQuery((Store db, int id) => db.Items.Single(item => item.Id == id))(c.Db, 3)),
        Sync("query shows its SQL", c => c.Db.Items.Where(item => item.Price > 1).ToQueryString()),
        Of("query of raw SQL", c => c.Db.Items.FromSql($"SELECT * FROM items WHERE id = {2}").ToListAsync()),
        Of("query is composed over raw SQL", c => c.Db.Items.FromSqlRaw("SELECT * FROM cheap_items").CountAsync(item => item.Id > 1)),
        Of("query of raw SQL writes", async c => (await c.Db.Notes.FromSqlRaw(Returning + ", id").ToListAsync())[0].Body),
        Of("query locks rows", c => c.Db.Items.FromSqlRaw("SELECT * FROM items WHERE id = 1 FOR UPDATE").ToListAsync()).On(Pg | Maria),
        Of("query loads children later", async c =>
        {
            Item apple = await c.Db.ItemAsync(1);
            await c.Db.Entry(apple).Collection(item => item.Parts).LoadAsync();
            return apple;
        }),
        Of("query streams into one save", async c =>
        {
            await foreach (Item item in c.Db.Items.AsAsyncEnumerable()) item.Price++;
            return await c.Db.SaveChangesAsync();
        }),
        Of("query streams into Dapper", async c =>
        {
            await foreach (Item item in c.Db.Items.OrderBy(item => item.Id).AsAsyncEnumerable()) await c.Sql.NoteAsync(item.Name);
        }),
        Of("query streams into handlers", async c =>
        {
            foreach (Item item in c.Db.Items.OrderBy(item => item.Id)) await c.HandleAsync(handler => handler.Db.NoteAsync(item.Name));
        }),
        Of("query is left early", async c =>
        {
            await using (IAsyncEnumerator<Item> items = c.Db.Items.AsAsyncEnumerable().GetAsyncEnumerator()) await items.MoveNextAsync();
            return await c.Db.NoteAsync("a");
        }),
        Of("query with a cancelled token", async c =>
            (await CatchAsync(() => c.Db.Items.ToListAsync(new CancellationToken(true))), await c.Db.NoteAsync("a"))),
        Of("query reloads a changed row", async c =>
        {
            Item apple = await c.Db.ItemAsync(1);
            await c.Sql.ExecuteAsync(Raise);
            await c.Db.Entry(apple).ReloadAsync();
            return apple;
        }),
        Of("context can connect", async c => (await c.Database.CanConnectAsync(), await c.Db.NoteAsync("a"))),
        Of("context finds its database created", c => c.Database.EnsureCreatedAsync()),
        Of("context can connect in a handler", c =>
            c.HandleAsync(async handler => (await handler.Database.CanConnectAsync(), await handler.Db.NoteAsync("a")))),
        Of("context finds its database created in a handler", c =>
            c.HandleAsync(async handler => (await handler.Database.EnsureCreatedAsync(), await handler.Db.NoteAsync("a")))),
        Of("context can connect in its transaction", async c =>
        {
            await c.Database.BeginTransactionAsync();
            var seen = (await c.Db.NoteAsync("a"), await c.Database.CanConnectAsync(), await c.Db.NoteAsync("b"));
            await c.Database.CommitTransactionAsync();
            return seen;
        }),
        Of("context finds its database created in its transaction", async c =>
        {
            await c.Database.BeginTransactionAsync();
            var seen = (await c.Db.NoteAsync("a"), await c.Database.EnsureCreatedAsync(), await c.Db.NoteAsync("b"));
            await c.Database.CommitTransactionAsync();
            return seen;
        }),
        Of("context lists its migrations", async c => (await c.Database.GetAppliedMigrationsAsync(), await c.Db.NoteAsync("a")))
            .AtomicMayRefuse(Pg),
        Sync("context names its provider", c => (c.Database.ProviderName, c.Database.IsNpgsql(), c.Database.IsSqlite(), c.Own.Database)),
        Of("context has no transaction", async c => (await c.Db.NoteAsync("a"), c.Database.CurrentTransaction is null, c.Own.State)),
        Of("context is opened and closed", async c =>
        {
            await c.Database.OpenConnectionAsync();
            (int, object) during = (await c.Db.NoteAsync("a"), c.Own.State);
            await c.Database.CloseConnectionAsync();
            return (during, c.Own.State);
        }),
        Of("context's connection is opened directly", async c =>
        {
            await c.Own.OpenAsync();
            return (await c.Db.NoteAsync("a"), await c.Own.CountNotesAsync(), c.Own.State);
        }),
        Of("context has a command timeout", async c =>
        {
            c.Database.SetCommandTimeout(90);
            return (await c.Db.NoteAsync("a"), c.Database.GetCommandTimeout());
        }),
    ];

    private static Use[] Saves =>
    [
        Of("save adds", c => c.Db.NoteAsync("a")),
        Of("save has nothing to do", c => c.Db.SaveChangesAsync()),
        Of("save adds many", c =>
            SaveAsync(c, db => db.AddRange(Enumerable.Range(10, 60).Select(id => new Item { Id = id, Name = $"{id}" })))),
        Of("save adds a graph", c => SaveAsync(c, db => db.Add(new Item { Id = 4, Name = "dates", Parts = { new() { Id = 4 } } }))),
        Of("save updates", c => SaveAsync(c, db => db.Items.Find(1)!.Price = 11)),
        Of("save updates a detached entity", c => SaveAsync(c, db => db.Update(new Item { Id = 2, Name = "bun", Price = 5 }))),
        Of("save updates one property", c => SaveAsync(c, db => db.Attach(new Item { Id = 2 }).Entity.Price = 7)),
        Of("save removes with a cascade", c => SaveAsync(c, db => db.Remove(db.Items.Find(1)!))),
        Of("save removes an orphan", c =>
            SaveAsync(c, db => db.Items.Include(item => item.Parts).Single(item => item.Id == 2).Parts.Clear())),
        Of("save moves a child", c => SaveAsync(c, db => db.Parts.Find(3)!.ItemId = 3)),
        Of("save meets a duplicate", c => SaveAsync(c, db => db.AddRange(Dates(), SecondApple()))).Throws(),
        Of("save misses its row", c => SaveAsync(c, db => db.Remove(new Item { Id = 9 }))).Throws(),
        Of("save runs twice", async c => (await c.Db.NoteAsync("a"), await c.Db.NoteAsync("b"), await c.Db.Notes.CountAsync())),
        Sync("save is synchronous", c => (c.Db.Add(Dates()).State, c.Db.SaveChanges(), c.Db.ChangeTracker.HasChanges())),
        Of("save sets a generated key", async c =>
        {
            Note note = c.Db.Add(new Note { Body = "a" }).Entity;
            await c.Db.SaveChangesAsync();
            return await c.Sql.ExecuteScalarAsync<string>("SELECT body FROM notes WHERE id = @Id", note);
        }),
        Of("save accepts its changes later", async c =>
        {
            EntityEntry<Item> entry = c.Db.Add(Dates());
            (int, EntityState) saved = (await c.Db.SaveChangesAsync(acceptAllChangesOnSuccess: false), entry.State);
            c.Db.ChangeTracker.AcceptAllChanges();
            return saved;
        }),
        Of("save raises its events once", async c =>
        {
            List<string> events = [];
            c.Db.SavingChanges += (_, _) => events.Add("saving");
            c.Db.SavedChanges += (_, saved) => events.Add($"saved {saved.EntitiesSavedCount}");
            await c.Db.NoteAsync("a");
            return events;
        }),
        Of("save goes on after a caught duplicate", async c =>
        {
            await c.Db.NoteAsync("a");
            string error = await CatchAsync(() => SaveAsync(c, db => db.AddRange(Dates(), SecondApple())));
            c.Db.ChangeTracker.Clear();
            return (error, await c.Db.NoteAsync("b"));
        }),
        Of("save is repeated with a corrected entity", async c =>
        {
            Item item = c.Db.Add(SecondApple()).Entity;
            string error = await CatchAsync(() => c.Db.SaveChangesAsync());
            item.Name = "pear";
            return (error, await c.Db.SaveChangesAsync());
        }),
        Of("save resolves a conflict", async c =>
        {
            Item apple = await c.Db.ItemAsync(1);
            await c.Sql.ExecuteAsync("UPDATE items SET version = 1");
            string error = await CatchAsync(() => SaveAsync(c, _ => apple.Price++));
            await c.Db.Entry(apple).ReloadAsync();
            return (error, await SaveAsync(c, _ => apple.Price++));
        }),
        Of("save is followed by an exception", async c =>
        {
            await c.Db.NoteAsync("a");
            throw new OutOfStockException();
        }).Throws(),
        Of("save with AutoTransactionBehavior.Always", c => SaveAsync(c, AutoTransactionBehavior.Always, Dates())),
        Of("save with AutoTransactionBehavior.Never", c => SaveAsync(c, AutoTransactionBehavior.Never, Dates(), new Note())),
        Of("save with AutoTransactionBehavior.Never fails half way", async c =>
        {
            string error = await CatchAsync(() => SaveAsync(c, AutoTransactionBehavior.Never, Dates(), new Part { Id = 9, ItemId = 9 }));
            c.Db.ChangeTracker.Clear();
            return error;
        }).AnyRunMayRefuse(),
        Of("save without automatic savepoints fails", async c =>
        {
            c.Database.AutoSavepointsEnabled = false;
            string error = await CatchAsync(() => SaveAsync(c, db => db.AddRange(Dates(), new Part { Id = 9, ItemId = 9 })));
            c.Db.ChangeTracker.Clear();
            return (error, await c.Db.NoteAsync("a"));
        }).AtomicMayRefuse(),
        Of("save without change detection", async c =>
        {
            c.Db.ChangeTracker.AutoDetectChangesEnabled = false;
            (await c.Db.ItemAsync(1)).Price = 0;
            return await c.Db.NoteAsync("a");
        }).AtomicMayRefuse(),
        Of("bulk update", c => c.Db.Items.Where(item => item.Id > 1).ExecuteUpdateAsync(set => set.SetProperty(item => item.Price, 0))),
        Sync("bulk delete", c => c.Db.Parts.Where(part => part.ItemId == 1).ExecuteDelete()),
        Of("bulk update meets a check", c => c.Db.Items.ExecuteUpdateAsync(set => set.SetProperty(item => item.Price, -1))).Throws(),
        Of("bulk update's error is caught", async c => (
            await CatchAsync(() => c.Db.Items.ExecuteUpdateAsync(set => set.SetProperty(item => item.Price, -1))),
            await c.Db.NoteAsync("a")))
            .AtomicMayRefuse(Pg),
        Of("interpolated write", c => c.Database.ExecuteSqlAsync($"UPDATE items SET name = {"it's"} WHERE id = {1}")),
        Sync("raw write is synchronous", c => c.Database.ExecuteSqlRaw(Raise)),
        Sync("unsaved addition", c => c.Db.Add(Dates()).State).AtomicMayRefuse(),
        Of("unsaved change for a preview", async c => (await c.Db.ItemAsync(1)).Price *= 2).AtomicMayRefuse(),
        Of("unsaved removal after a save", async c => (await c.Db.NoteAsync("a"), c.Db.Remove(await c.Db.ItemAsync(3)).State))
            .AtomicMayRefuse(),
        Of("unsaved filter of a navigation", async c =>
            (await c.Db.Items.Include(item => item.Parts).SingleAsync(item => item.Id == 1)).Parts.RemoveAll(part => part.Name == "core"))
            .AtomicMayRefuse(),
        Of("unsaved changes after a caught failure", c => CatchAsync(() => SaveAsync(c, db => db.Add(SecondApple())))).AtomicMayRefuse(),
        Of("unsaved changes in a handler", c => c.HandleAsync(async handler => handler.Db.Add(Dates()).State)).AtomicMayRefuse(),
        Sync("unsaved changes in a factory's context", c => c.Factory.CreateDbContext().Add(Dates()).State).AtomicMayRefuse(),
        Of("unsaved changes are discarded", async c =>
        {
            c.Db.Remove(await c.Db.ItemAsync(1));
            c.Db.ChangeTracker.Clear();
        }),
        Of("unsaved change is taken back", async c =>
        {
            Item apple = await c.Db.ItemAsync(1);
            apple.Price = 0;
            await c.Db.Entry(apple).ReloadAsync();
        }),
        Of("untracked entity is changed", async c => (await c.Db.Items.AsNoTracking().FirstAsync(item => item.Id == 1)).Price *= 2),
    ];

    private static Task<int> SaveAsync(Code c, Action<Store> change)
    {
        change(c.Db);
        return c.Db.SaveChangesAsync();
    }

    private static Task<int> SaveAsync(Code c, AutoTransactionBehavior behavior, params object[] added)
    {
        c.Database.AutoTransactionBehavior = behavior;
        return SaveAsync(c, db => db.AddRange(added));
    }
}
