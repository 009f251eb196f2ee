using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>The services of a job, a request or a handler. Each is resolved at its first use.</summary>
internal sealed class Code(IServiceProvider services)
{
    public IServiceProvider Services => services;

    public Site Site => Get<Site>();

    public Store Db => field ??= Get<Store>();

    public DatabaseFacade Database => Db.Database;

    /// <summary>The context's own connection.</summary>
    public DbConnection Own => Database.GetDbConnection();

    public IDbContextFactory<Store> Factory => Get<IDbContextFactory<Store>>();

    public DbConnection Sql => field ??= Get<DbConnection>();

    public IDbConnection ByInterface => field ??= Get<IDbConnection>();

    public DbDataSource Source => Get<DbDataSource>();

    /// <summary>The data source, as it is injected by the driver's class.</summary>
    public DbDataSource DriverSource => (DbDataSource)services.GetRequiredService(Site.SourceType);

    /// <summary>Catches what an application would catch, and returns its description. A refusal is not among that.</summary>
    public static async Task<string> CatchAsync(Func<Task> action)
    {
        try
        {
            await action();
            return "no error";
        }
        catch (Exception error) when (!Refusal.IsIn(error))
        {
            return Outcome.Describe(error);
        }
    }

    public T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    public async Task<DbConnection> OpenAsync()
    {
        await Sql.OpenAsync();
        return Sql;
    }

    public async Task<DbTransaction> BeginAsync(IsolationLevel level = IsolationLevel.Unspecified) =>
        await (await OpenAsync()).BeginTransactionAsync(level);

    /// <summary>Calls a handler in a scope of its own.</summary>
    public async Task<T> HandleAsync<T>(Func<Code, Task<T>> handler)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        return await handler(new Code(scope.ServiceProvider));
    }
}

/// <summary>Shorthands, which keep a use on a few lines.</summary>
internal static class CodeExtensions
{
    public static DbCommand Command(this DbConnection connection, string text, DbTransaction? transaction = null)
    {
        DbCommand command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (text, transaction);
        return command;
    }

    public static DbCommand With(this DbCommand command, string name, object? value)
    {
        DbParameter parameter = command.CreateParameter();
        (parameter.ParameterName, parameter.Value) = (name, value ?? DBNull.Value);
        command.Parameters.Add(parameter);
        return command;
    }

    public static DbBatch With(this DbBatch batch, params string[] texts)
    {
        foreach (string text in texts)
        {
            DbBatchCommand command = batch.CreateBatchCommand();
            command.CommandText = text;
            batch.BatchCommands.Add(command);
        }

        return batch;
    }

    public static async Task<List<object[]>> RowsAsync(this DbCommand command, CommandBehavior behavior = CommandBehavior.Default)
    {
        await using DbDataReader reader = await command.ExecuteReaderAsync(behavior);
        return await reader.RowsAsync();
    }

    /// <summary>Reads the rows of all results.</summary>
    public static async Task<List<object[]>> RowsAsync(this DbDataReader reader)
    {
        List<object[]> rows = [];
        do
        {
            while (await reader.ReadAsync()) rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)]);
        }
        while (await reader.NextResultAsync());
        return rows;
    }

    public static Task<int> NoteAsync(this IDbConnection connection, string body, IDbTransaction? transaction = null) =>
        connection.ExecuteAsync("INSERT INTO notes (body) VALUES (@body)", new { body }, transaction);

    public static Task<int> CountNotesAsync(this IDbConnection connection, IDbTransaction? transaction = null) =>
        connection.ExecuteScalarAsync<int>("SELECT count(*) FROM notes", transaction: transaction);
}
