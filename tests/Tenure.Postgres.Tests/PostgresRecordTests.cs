using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>Records on Debian's PostgreSQL. Each test has a schema of its own, so it begins without tables.</summary>
public sealed class PostgresRecordTests(SharedPostgres shared) : ElectionRecordContract, IClassFixture<SharedPostgres>
{
    private readonly string _schema = $"test_{Guid.NewGuid():n}";
    private PostgresServer _server = null!;

    private string Table => $"{_schema}.tenure_election_record";

    public override async Task InitializeAsync()
    {
        _server = await shared.Server;
        await _server.AskAsync($"CREATE SCHEMA {_schema}");
    }

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(Coordinator(_ => { }));

    protected override async Task<bool> TryDeleteAsync(string name)
    {
        await _server.AskAsync($"DELETE FROM {Table} WHERE election = $1 AND key = $2", Election, name);
        return true;
    }

    [SkippableFact]
    public async Task Neither_an_election_nor_a_read_creates_the_table()
    {
        LeaderElection election = Open(_ => { });

        await using Leadership leadership = await CampaignAsync(election);
        (await election.OpenRecord("a").ReadAsync(default)).ShouldBeNull();

        (await _server.AskAsync($"SELECT to_regclass('{Table}') IS NULL")).ShouldBe(true);
    }

    [SkippableFact]
    public async Task A_role_that_cannot_create_the_table_gets_the_statement_and_the_grants_that_it_needs()
    {
        await _server.AskAsync($"CREATE ROLE {_schema} LOGIN; GRANT USAGE ON SCHEMA {_schema} TO {_schema}");
        IVersionedObject record =
            Open(options => options.ConnectionString = _server.ConnectionStringOf(_schema)).OpenRecord("a");
        var refused = await Should.ThrowAsync<LeaderElectionException>(record.TryWriteAsync(default, null, default));
        refused.Message.ShouldContain("the role needs SELECT, INSERT and UPDATE on");

        await _server.AskAsync(refused.Message[refused.Message.IndexOf("CREATE TABLE")..].Split(';')[0]);
        await _server.AskAsync($"GRANT SELECT, INSERT, UPDATE ON {Table} TO {_schema}");

        string? version = await record.TryWriteAsync(default, expected: null, default);
        (await record.TryWriteAsync(default, version.ShouldNotBeNull(), default)).ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task Contents_on_both_sides_of_the_limit_for_batches_are_read_whole()
    {
        LeaderElection election = Open(_ => { });

        // The stored value also has a header of about 50 bytes.
        await Task.WhenAll(Enumerable.Range(RecordTable.MaxSmallContent - 64, 66).Select(async length =>
        {
            IVersionedObject record = election.OpenRecord($"{length}");
            await record.TryWriteAsync(new byte[length], expected: null, default);
            (await record.ReadAsync(default))!.Content.Length.ShouldBe(length);
        }));
    }

    [SkippableFact]
    public async Task Only_one_creation_of_a_record_succeeds_in_a_batch()
    {
        LeaderElection election = Open(_ => { });

        string?[] versions = await Task.WhenAll(Enumerable.Range(0, 100).Select(
            number => election.OpenRecord($"{number / 10}").TryWriteAsync(new[] { (byte)number }, null, default)));

        versions.Count(version => version is not null).ShouldBe(10);
        for (int key = 0; key < 10; key++)
        {
            VersionedContent stored = (await election.OpenRecord($"{key}").ReadAsync(default))!;
            versions[stored.Content.Span[0]].ShouldBe(stored.Version);
        }
    }

    [SkippableFact]
    public async Task Somebody_elses_table_is_left_alone()
    {
        await _server.AskAsync($"CREATE TABLE {Table} (election text, votes int)");

        Task write = (await OpenAsync("a")).TryWriteAsync(default, expected: null, default);

        (await Should.ThrowAsync<LeaderElectionException>(write))
            .Message.ShouldContain("\"tenure_election_record\" is not the table that this statement creates");
    }

    [SkippableFact]
    public async Task A_table_name_that_would_be_shortened_is_refused()
    {
        IVersionedObject record = Open(options => options.Table = new string('t', 63)).OpenRecord("a");

        (await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default)))
            .Message.ShouldEndWith("records need a shorter Table");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_wait_polls_if_it_cannot_listen()
    {
        LeaderElection election =
            Open(options => (options.Listen, options.PollInterval) = (false, TimeSpan.FromMilliseconds(50)));
        IVersionedObject record = election.OpenRecord("a");
        Task changed = record.WaitForChangeAsync(null, default);
        await record.ReadAsync(default);

        await record.TryWriteAsync(default, expected: null, default);

        await changed.WaitAsync(Deadline);
    }

    [SkippableFact]
    public async Task A_standby_server_serves_no_read()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        IVersionedObject record = Candidate(new PostgresCoordinator(server), "a").OpenRecord("a");
        await record.TryWriteAsync(default, expected: null, default);
        await server.AskAsync("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'");
        await server.KillAsync();
        await server.ServeAsync();

        var refused = await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default));

        refused.Message.ShouldContain("records need the primary server");
        refused.IsTransient.ShouldBeTrue();
    }

    private LeaderElection Open(Action<PostgresOptions> configure) => Candidate(Coordinator(configure), "a");

    /// <summary>Without polling, a missing notification fails the test.</summary>
    private PostgresCoordinator Coordinator(Action<PostgresOptions> configure) => new(_server, options =>
    {
        (options.Schema, options.PollInterval) = (_schema, TimeSpan.FromMinutes(10));
        options.AttemptTimeout = TimeSpan.FromSeconds(10);
        configure(options);
    });
}
