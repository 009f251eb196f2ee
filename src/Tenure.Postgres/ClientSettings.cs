using Npgsql;

namespace Tenure.Postgres;

/// <summary>What follows from valid options. A <see cref="CandidateFamily"/> computes it once.</summary>
internal sealed class ClientSettings
{
    public ClientSettings(ElectionContext context, PostgresOptions options)
    {
        string text = options.EffectiveConnectionString;
        NpgsqlConnectionStringBuilder parsed = new(text);
        Place = $"PostgreSQL at {ConnectionText.Place(parsed)}";
        ConnectTimeout = parsed.Timeout == 0 ? TimeSpan.MaxValue : TimeSpan.FromSeconds(parsed.Timeout);
        Timeouts = new(options.AttemptTimeout, isFixed: options.GivenAttemptTimeout is not null, () => 1, context.Runtime.Time);
        FollowsSearchPath = options.FollowsSearchPath;
        Table = new ElectionTable(options.Schema, options.Table, options.FenceTable, options.AttemptTimeout);

        Func<PostgresOptions>? latest = options.Latest;
        string election = context.Family.Owner;
        Statements = new(election, text, () => latest?.Invoke().ConnectionString, context.Logger);
        Listener = options.ListenConnectionString is { } listen
            ? new(election, listen, () => latest?.Invoke().ListenConnectionString, context.Logger)
            : Statements;
    }

    /// <summary>The server, for messages.</summary>
    public string Place { get; }

    public TimeSpan ConnectTimeout { get; }

    public AttemptTimeouts Timeouts { get; }

    /// <inheritdoc cref="PostgresOptions.FollowsSearchPath"/>
    public bool FollowsSearchPath { get; }

    /// <summary>The table, unless the search path chooses another schema.</summary>
    public ElectionTable Table { get; }

    public ReloadedConnectionString Statements { get; }

    public ReloadedConnectionString Listener { get; }
}
