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
        command.CommandText = statement;
        command.Transaction = transaction;
        await command.ExecuteNonQueryAsync();
    }
}
