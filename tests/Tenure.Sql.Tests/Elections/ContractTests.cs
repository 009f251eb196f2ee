using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Sql.Tests;

/// <summary>The tests of a collection run one at a time, so each may pause or restart their server.</summary>
[CollectionDefinition(nameof(MariaDatabase))]
public sealed class MariaDbElections : ICollectionFixture<MariaDatabase>;

[CollectionDefinition(nameof(MySqlDatabase))]
public sealed class MySqlElections : ICollectionFixture<MySqlDatabase>;

public abstract class MySqlElectionContract(DatabaseOnServer database) : RecordElectionContract
{
    private IRemoteCoordinator? _shared;

    /// <summary>Each election polls ten times a second, all through one connection.</summary>
    protected override int ManyElections => TestRun.Choose(10, base.ManyElections);

    protected override IReadOnlyList<string> ClientActivitySources => ["MySqlConnector"];

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_shared is not null) await _shared.DisposeAsync();
    }

    protected override async Task<IRemoteCoordinator> SharedAsync() => _shared ??= await StartAsync();

    protected override async Task<IRemoteCoordinator> StartAsync() =>
        new MySqlCoordinator(await database.MySqlServerAsync());

    /// <summary>A write takes two round trips, because it first asks whether the row is locked and the server writable.</summary>
    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_an_eighth_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart, share: 8);
}

/// <summary>It has a server of its own, so that the collection need not wait for its leases.</summary>
public sealed class MariaDbElectionContractTests(MariaDatabase database)
    : MySqlElectionContract(database), IClassFixture<MariaDatabase>;

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "Long")]
public sealed class MySqlElectionContractTests(MySqlDatabase database) : MySqlElectionContract(database);

public sealed class SqliteElectionContractTests(SqliteDatabase database)
    : PreferenceContract, IClassFixture<SqliteDatabase>
{
    protected override int Losses => 50;

    protected override Task<ICoordinator> CoordinatorAsync() => DirectCoordinator.OfAsync(database);
}

[CollectionDefinition(nameof(SqlThreadPoolContract), DisableParallelization = true)]
public sealed class StarvedElections;

public abstract class SqlThreadPoolContract(Database database) : ThreadPoolContract
{
    protected override Task<ICoordinator> CoordinatorAsync() => DirectCoordinator.OfAsync(database);
}

[Collection(nameof(SqlThreadPoolContract))]
public sealed class MariaDbThreadPoolTests(MariaDatabase database)
    : SqlThreadPoolContract(database), IClassFixture<MariaDatabase>;

[Collection(nameof(SqlThreadPoolContract))]
public sealed class SqliteThreadPoolTests(SqliteDatabase database)
    : SqlThreadPoolContract(database), IClassFixture<SqliteDatabase>;
