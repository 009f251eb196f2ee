using System.Data.Common;

namespace Tenure;

// The end of a fenced transaction.
internal sealed partial class FenceRow
{
    /// <summary>Whether the transaction is a <see cref="FencedTransaction"/>.</summary>
    public bool OwnsTransaction { get; init; }

    /// <summary>Runs a statement that controls the transaction, if the database has one.</summary>
    /// <remarks>It is not cancelled, because nobody would know its outcome.</remarks>
    public async Task ExecuteAsync(string? statement, DbTransaction? transaction)
    {
        if (statement is null) return;
        await using DbCommand command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (statement, transaction);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>
    /// Rolls back what is not committed. A failure here must not hide the transaction's outcome, so it closes the connection
    /// instead, which rolls back too.
    /// </summary>
    public async Task RollbackAsync(IAsyncDisposable transaction)
    {
        try
        {
            await transaction.DisposeAsync();
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            await connection.CloseAsync();
        }
    }
}
