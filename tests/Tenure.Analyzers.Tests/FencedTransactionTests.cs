namespace Tenure.Analyzers.Tests;

/// <summary>TEN0001: a fenced transaction protects its own connection, while it is open.</summary>
public sealed class FencedTransactionTests
{
    [Fact]
    public Task The_work_of_the_fence_is_fenced_on_its_connection_only() => Analysis.FindsAsync(Analysis.Worker("""
        await using DbConnection other = await source.OpenConnectionAsync(lost);
        int paid = await fence.ExecuteAsync(source, leadership.Token, async (own, transaction, cancellationToken) =>
        {
            DbCommand command = own.CreateCommand();
            command.CommandText = "UPDATE orders SET paid = true";
            await command.ExecuteNonQueryAsync(cancellationToken);
            await shop.Database.UseTransactionAsync(transaction, cancellationToken);
            await shop.SaveChangesAsync(cancellationToken);
            await [|other.ExecuteAsync("UPDATE orders SET paid = true")|];
            [|File.Delete("orders.csv")|];
            return await own.ExecuteAsync("UPDATE orders SET paid = true");
        }, lost);
        await [|other.ExecuteAsync("UPDATE totals SET paid = @paid", new { paid })|];

        await fence.ExecuteAsync(source, leadership.Token, PayAsync, lost);
        Func<DbConnection, DbTransaction, CancellationToken, Task> work = (own, _, _) => own.ExecuteAsync("DELETE FROM orders");
        await fence.ExecuteAsync(source, leadership.Token, work, lost);
        await fence.ExecuteAsync(connection, leadership.Token, (_, _, _) => connection.ExecuteAsync("DELETE FROM orders"), lost);
        await [|connection.ExecuteAsync("DELETE FROM orders")|];

        Task PayAsync(DbConnection own, DbTransaction transaction, CancellationToken cancellationToken) => own.ExecuteAsync("DELETE FROM orders");
        """));

    [Fact]
    public Task The_transaction_of_a_tick_is_fenced_until_it_ends() => Analysis.FindsAsync(Analysis.Worker("""
        Tick tick = new("orders", default);
        await using DbConnection other = await source.OpenConnectionAsync(lost);
        await using var transaction = await connection.BeginTransactionAsync(lost);
        if (!await fence.ClaimOnceAsync(transaction, leadership.Token, tick, lost)) return;
        await [|other.ExecuteAsync("DELETE FROM orders")|];
        await connection.ExecuteAsync("DELETE FROM orders");
        await transaction.CommitAsync(lost);
        await [|connection.ExecuteAsync("DELETE FROM orders")|];
        """));

    [Fact]
    public Task Another_connection_is_not_fenced_wherever_it_comes_from() => Analysis.FindsAsync(Analysis.Worker("""
        await using DbConnection own = await source.OpenConnectionAsync(lost);
        await using DbTransaction transaction = await fence.BeginTransactionAsync(own, leadership.Token);
        long id = await own.QuerySingleAsync<long>("SELECT min(id) FROM orders", transaction: transaction);
        await own.ExecuteAsync("DELETE FROM orders WHERE id = @id", new { id });

        await using DbConnection pooled = await source.OpenConnectionAsync(lost);
        await [|pooled.ExecuteAsync("DELETE FROM orders WHERE id = @id", new { id })|];
        await [|source.CreateCommand("DELETE FROM orders").ExecuteNonQueryAsync(lost)|];
        await using Npgsql.NpgsqlConnection copy = new(own.ConnectionString);
        await using Npgsql.NpgsqlCommand command = new("DELETE FROM orders", copy);
        await [|command.ExecuteNonQueryAsync(lost)|];
        await transaction.CommitAsync(lost);
        """));

    [Fact]
    public Task A_context_is_not_fenced_after_its_checked_transaction() => Analysis.FindsAsync(Analysis.Worker("""
        await shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var retried = await shop.Database.BeginTransactionAsync(lost);
            await fence.CheckAsync(retried.GetDbTransaction(), leadership.Token);
            await shop.SaveChangesAsync(lost);
            await retried.CommitAsync(lost);
        });
        await [|shop.SaveChangesAsync(lost)|];

        await using var transaction = await shop.Database.BeginTransactionAsync(lost);
        await fence.CheckAsync(transaction.GetDbTransaction(), leadership.Token);
        await shop.SaveChangesAsync(lost);
        await transaction.CommitAsync(lost);
        await [|shop.SaveChangesAsync(lost)|];
        """));

    [Fact]
    public Task A_context_is_not_fenced_after_the_transaction_that_it_has_used() => Analysis.FindsAsync(Analysis.Worker("""
        DbConnection own = shop.Database.GetDbConnection();
        await using (DbTransaction transaction = await fence.BeginTransactionAsync(own, leadership.Token))
        {
            await shop.Database.UseTransactionAsync(transaction, lost);
            await shop.SaveChangesAsync(lost);
            await transaction.CommitAsync(lost);
        }

        await [|shop.SaveChangesAsync(lost)|];
        """));

    [Fact]
    public Task The_transaction_of_another_method_has_ended_unless_it_is_handed_over() => Analysis.FindsAsync("""
        using System.Data.Common;
        using Dapper;

        class Worker(DbConnection closed, DbConnection open, SqlFence fence) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await PayAsync(leadership.Token);
                await [|closed.ExecuteAsync("DELETE FROM orders")|];
                await using DbTransaction transaction = await BeginAsync(leadership.Token);
                await open.ExecuteAsync("DELETE FROM orders");
            }

            private async Task PayAsync(FencingToken token)
            {
                await using DbTransaction transaction = await fence.BeginTransactionAsync(closed, token);
                await closed.ExecuteAsync("DELETE FROM orders");
                await transaction.CommitAsync();
            }

            private async Task<DbTransaction> BeginAsync(FencingToken token)
            {
                DbTransaction transaction = await fence.BeginTransactionAsync(open, token);
                return transaction;
            }
        }
        """);

    [Fact]
    public Task A_bulk_import_needs_a_fenced_transaction() => Analysis.FindsAsync(Analysis.Worker("""
        await using Npgsql.NpgsqlConnection postgres = new("Host=db");
        await [|postgres.BeginBinaryImportAsync("COPY orders FROM STDIN (FORMAT BINARY)", lost)|];
        [|postgres.BeginTextImport("COPY orders FROM STDIN")|];
        postgres.BeginRawBinaryCopy("COPY orders TO STDOUT (FORMAT BINARY)");
        await fence.ExecuteAsync(source, leadership.Token, (own, _, _) => ((Npgsql.NpgsqlConnection)own).BeginTextImportAsync("COPY orders FROM STDIN"));
        """));

    [Fact]
    public Task A_condition_must_be_in_the_text_of_the_statement() => Analysis.FindsAsync(Analysis.Worker("""
        await shop.Orders.FromSql($"SELECT * FROM orders WHERE {{|TEN0007:fence.Condition(connection, leadership.Token)|}}").ToListAsync(lost);
        string condition = fence.Condition(connection, leadership.Token);
        FormattableString statement = $"DELETE FROM orders WHERE {{|TEN0007:condition|}}";
        await shop.Database.ExecuteSqlRawAsync("DELETE FROM orders WHERE {0}", {|TEN0007:condition|});
        string name = await connection.QuerySingleAsync<string>($"SELECT name FROM orders WHERE {condition}");
        await shop.Orders.FromSql($"SELECT * FROM orders WHERE name = {name}").ToListAsync(lost);
        """));
}
