using System.Data;
using System.Data.Common;
using System.Transactions;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using IsolationLevel = System.Data.IsolationLevel;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>The statements that have no body. A label is a statement's position, and marks the rows that it inserts.</summary>
internal static class Leaves
{
    public const string SecondDatabase = "write to a second database";

    private const string Insert = "INSERT INTO notes (book, label, amount) VALUES (@Book, @Label, @Amount)";

    public static Step Throw() => Named("throw", null, _ => throw new ItemException());

    public static Step Query(int label, bool isSync) => Named("query", isSync, async client =>
    {
        IQueryable<int> amounts =
            client.Db.Set<Note>().Where(note => note.Book == client.Book && note.Label < label).Select(note => note.Amount);
        client.Mix((isSync ? [.. amounts] : await amounts.ToListAsync(client.Token)).Sum(amount => amount + 1));
    });

    public static Step QueryVault() => Named("query a second database", null, async client =>
    {
        await using AsyncServiceScope scope = client.Services.CreateAsyncScope();
        client.Mix(await scope.ServiceProvider.GetRequiredService<Vault>().Set<Total>().CountAsync(client.Token));
    });

    public static Step Save(int label, int count, bool isBad, bool isSync) =>
        Named($"save {Rows(label, count, isBad)}", isSync, async client =>
        {
            client.Db.AddRange(await client.NewNotesAsync(label, count, isBad));
            await client.SaveAsync(isSync);
        });

    public static Step LeaveUnsaved(int label) =>
        Named($"add #{label} without saving", null, async client => client.Db.AddRange(await client.NewNotesAsync(label, 1, isBad: false)));

    public static Step ChangeTotal(bool isSync) => Named("load, change and save the total", isSync, async client =>
    {
        Total total = await client.Db.Set<Total>().SingleAsync(each => each.Id == client.Book, client.Token);
        client.MixResult(total.Amount);
        total.Amount = client.Value;
        await client.SaveAsync(isSync);
    });

    public static Step ExecuteUpdate(bool isSync) => Named("ExecuteUpdate", isSync, client => client.WriteAsync(async () =>
    {
        (int kept, int added) = (client.Plan.IsRepeatable ? 0 : 1, client.Value);
        IQueryable<Total> total = client.Db.Set<Total>().Where(each => each.Id == client.Book);
        return isSync
            ? total.ExecuteUpdate(set => set.SetProperty(each => each.Amount, each => (each.Amount * kept) + added))
            : await total.ExecuteUpdateAsync(
                set => set.SetProperty(each => each.Amount, each => (each.Amount * kept) + added), client.Token);
    }));

    public static Step RawSql(int label, bool isBad, bool isSync) =>
        ForEachNote("ExecuteSqlRaw", label, isBad, isSync, async (client, note) => isSync
            ? client.Db.Database.ExecuteSqlRaw(Literal(note))
            : await client.Db.Database.ExecuteSqlRawAsync(Literal(note), client.Token));

    public static Step DapperQuery(int label, bool isSync) => Named("Dapper query", isSync, async client =>
    {
        CommandDefinition query =
            client.Command("SELECT amount FROM notes WHERE book = @Book AND label < @label", new { client.Book, label });
        client.Mix(
            (isSync ? client.Connection.Query<int>(query) : await client.Connection.QueryAsync<int>(query)).Sum(amount => amount + 1));
    });

    /// <summary>Dapper sends one command for each row.</summary>
    public static Step DapperInsert(int label, int count, bool isBad, bool isSync) =>
        Named($"Dapper insert {Rows(label, count, isBad)}", isSync, async client =>
        {
            CommandDefinition insert = client.Command(Insert, await client.NewNotesAsync(label, count, isBad));
            await client.WriteAsync(async () => isSync ? client.Connection.Execute(insert) : await client.Connection.ExecuteAsync(insert));
        });

    public static Step DapperReturning(int label, bool isBad, bool isSync, bool isScalar) =>
        ForEachNote($"Dapper {(isScalar ? "scalar" : "reader")} of INSERT RETURNING", label, isBad, isSync, async (client, note) =>
        {
            CommandDefinition insert =
                client.Command(Insert + (client.Execution.Lane.Server.HasReturning ? " RETURNING amount" : "; SELECT @Amount"), note);
            if (isScalar)
                return isSync ? client.Connection.ExecuteScalar<int>(insert) : await client.Connection.ExecuteScalarAsync<int>(insert);
            return isSync ? client.Connection.QuerySingle<int>(insert) : await client.Connection.QuerySingleAsync<int>(insert);
        });

    public static Step DapperUpdate() => Named("Dapper update", null, client => client.WriteAsync(() => client.Connection.ExecuteAsync(
        client.Command(
            $"UPDATE totals SET amount = {(client.Plan.IsRepeatable ? "" : "amount + ")}@Value WHERE id = @Book",
            new { client.Value, client.Book }))));

    public static Step SourceCommand(int label) => ForEachNote("a command of the data source", label, false, null, async (client, note) =>
    {
        await using DbCommand command = client.Services.GetRequiredService<DbDataSource>().CreateCommand(Literal(note));
        return await command.ExecuteNonQueryAsync(client.Token);
    });

    public static Step DapperOnContext(int label) =>
        ForEachNote("Dapper on the context's connection", label, false, null, (client, note) =>
            client.Execution.RequireLeaseAsync(() => client.Connection.ExecuteAsync(Insert, note)));

    public static Step WriteToVault(int label) => ForEachNote(SecondDatabase, label, false, null, async (client, note) =>
    {
        await using AsyncServiceScope scope = client.Services.CreateAsyncScope();
        client.Execution.Provoke(Cause.SecondDatabase);
        return await scope.ServiceProvider.GetRequiredService<Vault>().Add(note).Context.SaveChangesAsync(client.Token);
    });

    public static Step ForeignContext(int label) =>
        ForEachNote("a context that is not the container's", label, false, null, async (client, note) =>
        {
            DbContextOptionsBuilder<Office> options = new();
            client.Execution.Lane.Server.Configure(options, client.Endpoint.ConnectionString, retries: false);
            await using Office office = new(options.Options);
            client.Execution.Provoke(Cause.ForeignContext);
            return await office.Add(note).Context.SaveChangesAsync(client.Token);
        });

    public static Step RawTransaction(int label) => ForEachNote("raw BEGIN and COMMIT", label, false, null, (client, note) =>
    {
        client.Execution.Provoke(Cause.RawTransaction);
        return ExecuteAsync(client, $"BEGIN; {Literal(note)}; COMMIT");
    });

    public static Step Ddl() => Named("DDL", null, client => client.WriteAsync(async () =>
    {
        if (client.Plan.Setup.Engine == Engine.MariaDb) client.Execution.Provoke(Cause.Ddl);
        await ExecuteAsync(client, "CREATE TABLE IF NOT EXISTS scratch (id integer)");
        return 0;
    }));

    public static Step Serializable(int label) => ForEachNote("a serializable transaction", label, false, null, async (client, note) =>
    {
        if (client.Plan.Setup.Engine != Engine.Sqlite) client.Execution.Provoke(Cause.Isolation);
        if (client.Context is null)
        {
            if (client.Connection.State != ConnectionState.Open) await client.Connection.OpenAsync(client.Token);
            await using DbTransaction own = await client.Connection.BeginTransactionAsync(IsolationLevel.Serializable, client.Token);
            await client.Connection.ExecuteAsync(Insert, note, own);
            await own.CommitAsync(client.Token);
            return 0;
        }

        return await client.Db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction own =
                await client.Db.Database.BeginTransactionAsync(IsolationLevel.Serializable, client.Token);
            await ExecuteAsync(client, Literal(note));
            await own.CommitAsync(client.Token);
            return 0;
        });
    });

    public static Step Ambient(int label) => ForEachNote("a TransactionScope", label, false, null, async (client, note) =>
    {
        using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
        client.Execution.Provoke(Cause.TransactionScope);
        int count = await ExecuteAsync(client, Literal(note));
        scope.Complete();
        return count;
    });

    public static Step CloseConnection() => Named("close the context's connection", null, client => client.Connection.CloseAsync());

    private static Task<int> ExecuteAsync(Client client, string sql) =>
        client.Context is null
            ? client.Connection.ExecuteAsync(client.Command(sql))
            : client.Db.Database.ExecuteSqlRawAsync(sql, client.Token);

    private static string Literal(Note note) =>
        FormattableString.Invariant($"INSERT INTO notes (book, label, amount) VALUES ({note.Book}, {note.Label}, {note.Amount})");

    private static string Rows(int label, int count, bool isBad) => $"{count} from #{label}{(isBad ? " and a bad row" : "")}";

    private static Step ForEachNote(string text, int label, bool isBad, bool? isSync, Func<Client, Note, Task<int>> write) =>
        Named($"{text}, {Rows(label, 1, isBad)}", isSync, async client =>
        {
            Note[] notes = await client.NewNotesAsync(label, 1, isBad);
            await client.WriteAsync(async () =>
            {
                int sum = 0;
                foreach (Note note in notes) sum += await write(client, note);
                return sum;
            });
        });

    private static Step Named(string text, bool? isSync, Func<Client, Task> run) =>
        new(isSync == true ? $"{text}, synchronously" : text, run);
}

/// <summary>An item that the program itself finds bad.</summary>
internal sealed class ItemException : Exception
{
    /// <summary>Whether the program has such errors by itself. 25P02 is PostgreSQL's aborted transaction.</summary>
    public static bool IsOwn(Exception error) => error is ItemException
        || (error is DbException or DbUpdateException && error.GetBaseException() is DbException cause
            && (cause.SqlState == "25P02" || cause.Message.Contains(Books.Constraint, StringComparison.Ordinal)));
}
