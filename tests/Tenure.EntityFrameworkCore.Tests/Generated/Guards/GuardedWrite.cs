using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Change { Insert, Update, UpdateTwo, Move, Delete }

/// <summary>How a write shows its token.</summary>
internal enum Proof { Execute, BeginTransaction, Check, Condition }

/// <summary>The leader of an election, or the owner of a group's partition.</summary>
internal sealed record Holder(string Name, string? Partition = null)
{
    public SqlFence CreateFence() => Partition is null ? new SqlFence(Name) : SqlFence.ForGroup(Name);

    public FencingToken Token(long number) =>
        FencingToken.Create(Partition is null ? Name : $"{Name}/{Partition}", number, "a");
}

/// <summary>One statement on rows of its own.</summary>
/// <param name="Row">The id of a row of <paramref name="Tenant"/>. Its negative is that of the other tenant's row.</param>
/// <param name="Change">The statement.</param>
/// <param name="Tenant">The partition of the row.</param>
/// <param name="OtherTenant">The partition of the second row, and the target of a move.</param>
/// <param name="Holder">Null for a write without a token.</param>
/// <param name="IsFormer">Whether the fence has a higher token.</param>
/// <param name="Proof">How the token is shown.</param>
internal sealed record GuardedWrite(
    int Row, Change Change, string Tenant, string OtherTenant, Holder? Holder, bool IsFormer, Proof Proof)
{
    private string Sql => Change switch
    {
        Change.Insert => "INSERT INTO parcels VALUES (@Row, @Tenant, 1)",
        Change.Update => "UPDATE parcels SET amount = 1 WHERE id = @Row",
        Change.UpdateTwo => "UPDATE parcels SET amount = 1 WHERE id IN (@Row, -@Row)",
        Change.Move => "UPDATE parcels SET amount = 1, tenant = @OtherTenant WHERE id = @Row",
        _ => "DELETE FROM parcels WHERE id = @Row",
    };

    private object Parameters => new { Row, Tenant, OtherTenant };

    /// <summary>Call it before the table has its guard.</summary>
    public Task AddRowsAsync(DbConnection connection) => connection.ExecuteAsync(
        $"INSERT INTO parcels VALUES (-@Row, @OtherTenant, 0){(Change == Change.Insert ? "" : ", (@Row, @Tenant, 0)")}",
        Parameters);

    public async Task<bool> HasLandedAsync(DbConnection connection)
    {
        string changed = Change == Change.Delete
            ? "SELECT 2 - count(*) FROM parcels WHERE id IN (@Row, -@Row)"
            : "SELECT count(*) FROM parcels WHERE id IN (@Row, -@Row) AND amount = 1";
        return await connection.ExecuteScalarAsync<int>(changed, Parameters) > 0;
    }

    public async Task SendAsync(DbConnection connection)
    {
        if (Holder is null)
        {
            await SendAsync(transaction: null);
            return;
        }

        SqlFence fence = Holder.CreateFence();
        await fence.ProvisionAsync(connection);
        FencingToken token = Holder.Token(Row * 2);
        await fence.RaiseAsync(connection, token);
        if (IsFormer) await Holder.CreateFence().RaiseAsync(connection, Holder.Token((Row * 2) + 1));
        await (Proof switch
        {
            Proof.Execute => fence.ExecuteAsync(connection, token, (_, transaction, _) => SendAsync(transaction)),
            Proof.Condition => connection.ExecuteAsync($"{Sql} AND {fence.Condition(connection, token)}", Parameters),
            _ => SendInTransactionAsync(),
        });

        Task SendAsync(DbTransaction? transaction) => connection.ExecuteAsync(Sql, Parameters, transaction);

        async Task SendInTransactionAsync()
        {
            await using DbTransaction transaction = Proof == Proof.Check
                ? await connection.BeginTransactionAsync()
                : await fence.BeginTransactionAsync(connection, token);
            if (Proof == Proof.Check) await fence.CheckAsync(transaction, token);
            await SendAsync(transaction);
            await transaction.CommitAsync();
        }
    }
}
