using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>The three objects that take raw SQL. Tenure fences each in another way.</summary>
internal enum Way { Connection, Context, ContextsConnection }

internal enum Verb { Execute, Try, ReadNumbers, ReadTexts, Begin, Commit, Rollback, Reopen }

/// <summary>A statement of a script, or a call of the connection's methods.</summary>
internal sealed record Step(Verb Verb, string Sql = "")
{
    private static readonly string[] Writes = ["INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE"];

    /// <summary>For other statements, SQLite's driver repeats the count of the last write, which no program can use.</summary>
    private bool HasResult => Verb is Verb.ReadNumbers or Verb.ReadTexts
        || Writes.Any(write => Sql.StartsWith(write, StringComparison.OrdinalIgnoreCase));

    public static implicit operator Step(string sql) => new(Verb.Execute, sql);

    /// <summary>Runs the steps on one open connection, and returns their results.</summary>
    public static async Task<string> RunAsync(Code code, Way way, Step[] steps)
    {
        Session session = way == Way.Context ? new ContextSession(code.Db) : new ConnectionSession(code, way);
        List<object?> results = [];
        await session.OpenAsync();
        foreach (Step step in steps)
        {
            if (step.Verb == Verb.Try) results.Add(await Code.CatchAsync(() => session.RunAsync(step.Sql)));
            else if (step.Verb == Verb.Reopen) await session.ReopenAsync();
            else if (step.HasResult) results.Add(await session.RunAsync(step));
            else await session.RunAsync(step);
        }

        await session.CloseAsync();
        return Outcome.Show(results);
    }

    private abstract class Session
    {
        public abstract Task OpenAsync();

        public abstract Task CloseAsync();

        public abstract Task<object?> RunAsync(Step step);

        public async Task ReopenAsync()
        {
            await CloseAsync();
            await OpenAsync();
        }
    }

    private sealed class ContextSession(Store db) : Session
    {
        public override Task OpenAsync() => db.Database.OpenConnectionAsync();

        public override async Task CloseAsync()
        {
            if (db.Database.CurrentTransaction is IDbContextTransaction open) await open.DisposeAsync();
            await db.Database.CloseConnectionAsync();
        }

        public override async Task<object?> RunAsync(Step step)
        {
            if (step.Verb == Verb.Execute) return await db.Database.ExecuteSqlRawAsync(step.Sql);
            if (step.Verb == Verb.ReadNumbers) return await db.Database.SqlQueryRaw<long?>(step.Sql).ToListAsync();
            if (step.Verb == Verb.ReadTexts) return await db.Database.SqlQueryRaw<string?>(step.Sql).ToListAsync();
            if (step.Verb == Verb.Begin) await db.Database.BeginTransactionAsync();
            else if (step.Verb == Verb.Commit) await db.Database.CommitTransactionAsync();
            else await db.Database.RollbackTransactionAsync();
            return null;
        }
    }

    private sealed class ConnectionSession(Code code, Way way) : Session
    {
        private DbTransaction? _transaction;

        private DbConnection Connection => way == Way.Connection ? code.Sql : code.Own;

        public override Task OpenAsync() => way == Way.Connection ? code.Sql.OpenAsync() : code.Database.OpenConnectionAsync();

        public override Task CloseAsync()
        {
            _transaction = null;
            return way == Way.Connection ? code.Sql.CloseAsync() : code.Database.CloseConnectionAsync();
        }

        public override async Task<object?> RunAsync(Step step)
        {
            if (step.Verb is Verb.Execute or Verb.ReadNumbers or Verb.ReadTexts)
            {
                await using DbCommand command = Connection.Command(step.Sql, _transaction);
                return step.Verb == Verb.Execute ? await command.ExecuteNonQueryAsync() : await command.RowsAsync();
            }

            if (step.Verb == Verb.Begin)
            {
                _transaction = await Connection.BeginTransactionAsync();
                return null;
            }

            await using DbTransaction ending = Interlocked.Exchange(ref _transaction, null)!;
            await (step.Verb == Verb.Commit ? ending.CommitAsync() : ending.RollbackAsync());
            return null;
        }
    }
}
