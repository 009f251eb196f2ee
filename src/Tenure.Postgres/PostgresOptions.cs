using System.Data.Common;
using Npgsql;
using Tenure.Leases;
using Tenure.Postgres;

namespace Tenure;

/// <summary>The PostgreSQL database, and the table for the elections.</summary>
public sealed class PostgresOptions : IServiceOptions, IRotatingCredentials<PostgresOptions>
{
    /// <summary>
    /// Npgsql's connection string, such as <c>Host=db;Database=app;Username=app;Password=...</c>. The connection may go
    /// through a pooler in transaction mode, because no statement needs its own session. In a host, it may also be the name of a
    /// connection. Do not set it if the election uses an <see cref="NpgsqlDataSource"/> or a <c>DbContext</c>.
    /// </summary>
    public string ConnectionString
    {
        get;
        set => (field, HasConnectionString) = (value, true);
    } = "";

    /// <summary>
    /// Whether candidates listen for notifications, on one extra connection for the process; by default true. Without
    /// notifications, candidates read their row every <see cref="PollInterval"/>. Behind a pooler in transaction mode
    /// nobody can listen.
    /// </summary>
    public bool Listen { get; set; } = true;

    /// <summary>
    /// The connection string for the listening connection; by default <see cref="ConnectionString"/>. If that one goes
    /// through a pooler in transaction mode, set a connection string here that bypasses the pooler.
    /// </summary>
    public string? ListenConnectionString { get; set; }

    /// <summary>
    /// The schema of the table, which must exist; by default <c>public</c>. If it is not set and the connection string has
    /// a <c>Search Path</c>, a new installation follows the search path, and a table that exists in <c>public</c> stays in use.
    /// </summary>
    public string Schema
    {
        get;
        set => (field, HasSchema) = (value, true);
    } = PostgresElectionTables.DefaultSchema;

    /// <summary>The name of the table, which has one row for each election; by default <c>tenure_election</c>.</summary>
    public string Table { get; set; } = PostgresElectionTables.DefaultTable;

    /// <summary>
    /// Whether the library creates the table if it does not exist; by default true. To create it by hand, use the
    /// statement in docs/reference/tables.md.
    /// </summary>
    public bool CreateTable { get; set; } = true;

    /// <summary>
    /// The table of fences in the same database, usually <c>tenure_fence</c>; by default none. If it is set, whoever wins
    /// the election raises its <see cref="SqlFence"/> in the same transaction. So no former leader can write any more
    /// when the next one begins. Create the fence first, with <see cref="SqlFence.ProvisionAsync"/>.
    /// </summary>
    public string? FenceTable { get; set; }

    /// <summary>
    /// How long the client waits for the response to a statement. A renewal that takes longer counts as failed.
    /// By default it follows the lease: it starts at one second, and grows while the backend is slow.
    /// Connecting has its own limit: <c>Timeout</c> in the connection string.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(1);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>
    /// How often waiting candidates and observers read the row if they get no notification; by default every two
    /// seconds. The elections of a process read their rows together.
    /// </summary>
    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    /// <summary>
    /// Whether <see cref="ConnectionString"/> was assigned, even if to null. A value that is missing by mistake must be an
    /// error: the container's data source may lead to another database, and so to a second leader.
    /// </summary>
    internal bool HasConnectionString { get; private set; }

    /// <summary>The application's data source, which replaces <see cref="ConnectionString"/>. It creates connections of Npgsql.</summary>
    internal DbDataSource? DataSource { get; set; }

    /// <summary>The connection string, or that of the data source, which may lack the password.</summary>
    internal string EffectiveConnectionString => DataSource?.ConnectionString ?? ConnectionString;

    /// <summary>Whether <see cref="Schema"/> was assigned.</summary>
    internal bool HasSchema { get; private set; }

    /// <summary>Whether the connection string's <c>Search Path</c> may choose the schema.</summary>
    internal bool FollowsSearchPath =>
        !HasSchema && !string.IsNullOrWhiteSpace(new NpgsqlConnectionStringBuilder(EffectiveConnectionString).SearchPath);

    /// <summary>Returns the options as the configuration has them now; null if they cannot change.</summary>
    internal Func<PostgresOptions>? Latest { get; private set; }

    string IServiceOptions.Service => "PostgreSQL";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(ConnectionString, value => ConnectionString = value).Check(_ => ConnectionProblem()),
        Setting.Switch(Listen, value => Listen = value),
        Setting.Text(ListenConnectionString, value => ListenConnectionString = value)
            .Check(text => text is null ? null : ConnectionText.Problem(text)),
        Setting.Text(Schema, value => Schema = value).Check(IdentifierProblem),
        Setting.Text(Table, value => Table = value).Check(IdentifierProblem),
        Setting.Switch(CreateTable, value => CreateTable = value),
        Setting.Text(FenceTable, value => FenceTable = value)
            .Must(name => name is null || Tenure.FenceTable.IsName(name), "be table or schema.table, with letters, digits and _"),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout)).MustBeAttemptTimeout(),
        Setting.Duration(PollInterval, value => PollInterval = value).MustBePollInterval(),
    ];

    void IRotatingCredentials<PostgresOptions>.Follow(Func<PostgresOptions> latest) => Latest = latest;

    internal IElectionBackend Connect(ElectionContext context)
    {
        PostgresLeaseStore store = new(context, new ElectionClient(context, this), this);
        return new LeaseElectionBackend<ElectionRow>(context, store);
    }

    IEnumerable<string> IServiceOptions.ProblemsIfShared()
    {
        if (FenceTable is not null)
            yield return $"{nameof(FenceTable)}: do not set it for a group or a job set, which raises the fences "
                + "of its partitions or jobs itself; call WithSqlFence or FenceDbContext. The same holds for startup steps.";
    }

    /// <summary>Returns a copy of these options that uses the data source.</summary>
    internal PostgresOptions With(NpgsqlDataSource dataSource)
    {
        PostgresOptions copy = (PostgresOptions)MemberwiseClone();
        copy.DataSource = dataSource;
        return copy;
    }

    private static string? IdentifierProblem(string? name) =>
        name is not null && PostgresName.IsValid(name)
            ? null
            : $"'{name}' must have 1 to {PostgresName.MaxBytes} bytes and no control characters";

    private string? ConnectionProblem()
    {
        if (DataSource is not null)
            return string.IsNullOrEmpty(ConnectionString) ? null : "do not set it, because the election uses a data source or a DbContext";
        return HasConnectionString
            ? ConnectionText.Problem(ConnectionString)
            : "it is not set, and there is no NpgsqlDataSource or DbContext; set it, or register one with "
                + "AddNpgsqlDataSource or AddDbContext and call UsePostgres()";
    }
}
