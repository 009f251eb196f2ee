using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>For tests that need a database and roles of their own on a shared server.</summary>
public abstract class PostgresTestBase(SharedPostgres shared) : ElectionTestBase
{
    /// <summary>A lease that is renewed often, and lasts through any delay of a busy machine.</summary>
    protected static readonly Action<LeaderElectionOptions> Sturdy = options =>
        (options.LeaseDuration, options.RenewInterval) = (Deadline * 2, TimeSpan.FromMilliseconds(200));

    private readonly List<IDisposable> _owned = [];

    protected PostgresServer Server { get; private set; } = null!;

    protected string Database { get; } = $"test_{Guid.NewGuid():n}";

    protected string ConnectionString => $"{Server.ConnectionString};Database={Database}";

    private string OwnSessions => $"datname = '{Database}' AND application_name = 'tenure'";

    public override async Task InitializeAsync()
    {
        Server = await shared.Server;
        await Server.AskAsync($"CREATE DATABASE {Database}");
    }

    public override async Task DisposeAsync()
    {
        foreach (IDisposable each in _owned) each.Dispose();
        await base.DisposeAsync();
        await Server.AskAsync($"DROP DATABASE {Database} WITH (FORCE)");
    }

    protected T Own<T>(T disposable)
        where T : IDisposable
    {
        _owned.Insert(0, disposable);
        return disposable;
    }

    protected LeaderElection NewCandidate(
        Action<PostgresOptions>? configure = null,
        Action<LeaderElectionOptions>? lease = null,
        string? election = null,
        LineLog? events = null)
    {
        PostgresOptions postgres = new() { ConnectionString = ConnectionString };
        configure?.Invoke(postgres);
        LeaderElectionOptions options = new();
        (lease ?? Sturdy)(options);
        return Own(PostgresElection.Create(election ?? Election, postgres, options, loggerFactory: events));
    }

    /// <summary>Creates the candidate of a service container.</summary>
    protected LeaderElection NewHostedCandidate(Action<LeaderElectionBuilder> configure)
    {
        ServiceCollection services = new();
        configure(services.AddLeaderElection(Election, Sturdy));
        return (LeaderElection)Own(services.BuildServiceProvider()).GetRequiredService<ILeaderElection>();
    }

    protected async Task<object?> SqlAsync(string statement)
    {
        await using NpgsqlConnection connection = new($"{ConnectionString};Pooling=false;Application Name=test");
        await connection.OpenAsync();
        await using NpgsqlCommand command = new(statement, connection);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Returns an aggregate over the library's sessions in this database.</summary>
    protected Task<object?> SessionsAsync(string aggregate, string condition = "true") =>
        Server.AskAsync($"SELECT {aggregate} FROM pg_stat_activity WHERE {OwnSessions} AND {condition}");

    /// <summary>Ends the library's sessions in this database until a wait for the effect is over.</summary>
    protected Task EndSessionsUntilAsync(Task effect) => Server.EndSessionsUntilAsync(effect, OwnSessions);

    /// <summary>Ends the library's sessions, and returns when the leader has renewed on a new one.</summary>
    protected async Task ReconnectedAsync(Leadership leadership)
    {
        await SessionsAsync("count(pg_terminate_backend(pid, 60000))");
        await RenewedAsync(leadership); // This response may have been on its way.
        await RenewedAsync(leadership);
    }

    /// <summary>Sets the password of the role that needs one, and returns its connection string without it.</summary>
    protected async Task<string> SetPasswordAsync(string password)
    {
        await Server.AskAsync(
            $"DO $$ BEGIN CREATE ROLE {PostgresServer.Guarded} LOGIN SUPERUSER; EXCEPTION WHEN duplicate_object THEN NULL; END $$");
        await Server.AskAsync($"ALTER ROLE {PostgresServer.Guarded} PASSWORD '{password}'");
        return $"Host=127.0.0.1;Port={Server.Port};Database={Database};Username={PostgresServer.Guarded}";
    }
}
