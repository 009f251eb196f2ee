using System.Data.Common;

namespace Tenure.Sql.Tests;

// An election and a group take turns under one name.
public abstract partial class SqlGroupFenceTests<TDatabase>
{
    private const long Date = 1_800_000_000_000;

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_kind_fences_the_former_tokens_of_the_other_and_no_later_ones(bool isBatch)
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence group = await ProvisionAsync(connection), election = await ProvisionElectionAsync(connection, Group);
        await election.RaiseAsync(connection, Leader(1, afterVersion: 0));

        await OwnAsync(Owner("a", version: 10, claim: 3));
        await Should.ThrowAsync<FenceRefusedException>(election.RaiseAsync(connection, Leader(2, afterVersion: 5)));

        await election.RaiseAsync(connection, Leader(4, afterVersion: 11));
        await Should.ThrowAsync<FenceRefusedException>(OwnAsync(Token("a", Date + 10)));
        await Should.ThrowAsync<FenceRefusedException>(OwnAsync(Owner("never raised", version: 10, claim: 3)));
        await election.RaiseAsync(connection, Leader(4, afterVersion: 11));

        await OwnAsync(Owner("a", version: 12, claim: 5));
        await OwnAsync(Owner("never raised", version: 12, claim: 5));
        await Should.ThrowAsync<FenceRefusedException>(election.RaiseAsync(connection, Leader(4, afterVersion: 11)));

        async Task OwnAsync(FencingToken token)
        {
            if (!isBatch) await group.RaiseAsync(connection, token);
            else if (await group.RaiseAsync(connection, [token]) is [var refusal]) throw refusal;
        }
    }

    [SkippableTheory]
    [InlineData(false, 3)]
    [InlineData(true, 3)]
    [InlineData(false, 0)] // A token that another service has received as text.
    [InlineData(true, 0)]
    public async Task A_former_owner_cannot_create_its_row_after_a_leader(bool isBatch, long claim)
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence group = await ProvisionAsync(connection), election = await ProvisionElectionAsync(connection, Group);
        await election.RaiseAsync(connection, Leader(4, afterVersion: 11));
        FencingToken former = Owner("a", version: 10, claim);

        if (isBatch) (await group.RaiseAsync(connection, [former])).ShouldHaveSingleItem();
        await Should.ThrowAsync<FenceRefusedException>(group.RaiseAsync(connection, former));

        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        await Should.ThrowAsync<FenceRefusedException>(group.CheckAsync(transaction, former));
    }

    [SkippableFact]
    public async Task A_former_owner_whose_row_the_leader_has_missed_cannot_write_after_its_refusal()
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence group = await ProvisionAsync(connection), election = await ProvisionElectionAsync(connection, Group);
        // The leader skips so low a token, just as it misses a row that is stored during its raise.
        FencingToken former = Token("a", 7);
        await group.RaiseAsync(connection, former);
        await election.RaiseAsync(connection, Leader(4, afterVersion: 11));

        await Should.ThrowAsync<FenceRefusedException>(group.RaiseAsync(connection, former with { OtherKindBelow = 3 }));

        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        await Should.ThrowAsync<FenceRefusedException>(group.CheckAsync(transaction, former));
    }

    [SkippableFact]
    public async Task A_leader_leaves_the_fences_of_longer_names_alone()
    {
        await using DbConnection connection = await Database.OpenAsync();
        await ProvisionAsync(connection);
        SqlFence election = await ProvisionElectionAsync(connection, $"{Group}/report");
        SqlFence group = SqlFence.ForGroup($"{Group}/eu", Options());
        await group.ProvisionAsync(connection);
        await RaiseLongerNamesAsync();

        await (await ProvisionElectionAsync(connection, Group)).RaiseAsync(connection, Leader(1, afterVersion: 10));

        await RaiseLongerNamesAsync();

        async Task RaiseLongerNamesAsync()
        {
            await election.RaiseAsync(connection, Token("report", 7));
            await group.RaiseAsync(connection, Token("eu/1", Date));
        }
    }

    protected FencingToken Leader(long number, int afterVersion) =>
        FencingToken.Create(Group, number, "leader") with { OtherKindBelow = Date + afterVersion };

    protected FencingToken Owner(string partition, int version, long claim) =>
        Token(partition, Date + version) with { OtherKindBelow = claim };

    protected async Task<SqlFence> ProvisionElectionAsync(DbConnection connection, string name)
    {
        SqlFence fence = new(name, Options());
        await fence.ProvisionAsync(connection);
        return fence;
    }
}
