using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>A command of a migration that repairs the guards if it fails, and before or after a commit.</summary>
/// <remarks>EF Core hides the inner command's parts, so this overrides each member that would use them.</remarks>
internal sealed class CheckedCommand(MigrationCommand inner, GuardRepair repair, bool needsCheck, bool isLast)
    : MigrationCommand(relationalCommand: null!, context: null, inner.CommandLogger, inner.TransactionSuppressed)
{
    public override string CommandText => inner.CommandText;

    public override int ExecuteNonQuery(
        IRelationalConnection connection, IReadOnlyDictionary<string, object?>? parameterValues = null) =>
        Synchronously.Run(() => RunAsync(
            connection,
            () => Task.FromResult(inner.ExecuteNonQuery(connection, parameterValues)),
            CancellationToken.None));

    public override Task<int> ExecuteNonQueryAsync(
        IRelationalConnection connection,
        IReadOnlyDictionary<string, object?>? parameterValues = null,
        CancellationToken cancellationToken = default) =>
        RunAsync(
            connection,
            () => inner.ExecuteNonQueryAsync(connection, parameterValues, cancellationToken),
            cancellationToken);

    private async Task<int> RunAsync(
        IRelationalConnection connection, Func<Task<int>> execute, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await connection.OpenAsync(cancellationToken);
        try
        {
            await repair.PrepareAsync(connection, cancellationToken);
            int rows = await execute();
            if (needsCheck || isLast) await repair.RunAsync(connection, isLast);
            return rows;
        }
        catch
        {
            await repair.RunAfterFailureAsync(connection);
            throw;
        }
        finally
        {
            await connection.CloseAsync();
        }
    }
}
