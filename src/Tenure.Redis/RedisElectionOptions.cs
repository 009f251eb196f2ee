using Microsoft.Extensions.Options;
using StackExchange.Redis;
using Tenure.Redis;

namespace Tenure;

/// <summary>Where Redis or Valkey holds an election, and how a candidate uses it.</summary>
public sealed class RedisElectionOptions : RecordElectionOptions
{
    /// <summary>
    /// Creates the default options. <see cref="RecordElectionOptions.WaitIfMissing"/> is on, because Redis can lose a
    /// key while its leader runs.
    /// </summary>
    public RedisElectionOptions() => WaitIfMissing = true;

    /// <summary>
    /// The application's multiplexer, which the election never disposes of. Set either this or
    /// <see cref="ConnectionString"/>.
    /// </summary>
    public IConnectionMultiplexer? Connection { get; set; }

    /// <summary>
    /// A connection string of StackExchange.Redis, or a URL that begins with <c>redis://</c> or <c>rediss://</c>. The
    /// election connects at its first use.
    /// </summary>
    public string? ConnectionString
    {
        get;
        // Null, as from a missing setting, must not select the container's multiplexer, which may reach another server.
        set => field = value ?? "";
    }

    /// <summary>The start of the election's keys and channels; <c>tenure:</c> by default.</summary>
    public string KeyPrefix { get; set; } = "tenure:";

    /// <summary>The number of the database; by default that of the connection.</summary>
    public int? Database { get; set; }

    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    internal void Validate(string election)
    {
        if (Problems().ToList() is { Count: > 0 } problems) throw Invalid(election, problems);
    }

    internal static OptionsValidationException Invalid(string election, IEnumerable<string> problems) =>
        new InvalidOptions(election, problems.Select(problem => $"Election '{election}', Redis: {problem}"));

    /// <summary>Opens the record with a given name. The options are valid.</summary>
    internal RedisRecord Open(RedisConnection connection, string name, bool ownsConnection = false) =>
        new(connection, Database ?? -1, KeyPrefix + name, WaitIfMissing, ownsConnection);

    private IEnumerable<string> Problems()
    {
        if (Connection is null && ConnectionString is null)
        {
            yield return $"set {nameof(ConnectionString)} or {nameof(Connection)}, "
                + $"or register an {nameof(IConnectionMultiplexer)} in the host's services.";
        }

        if (Connection is not null && ConnectionString is not null)
            yield return $"set either {nameof(ConnectionString)} or {nameof(Connection)}, not both.";
        else if (ConnectionString is not null && RedisConnectionString.Problem(ConnectionString) is { } problem)
            yield return $"{nameof(ConnectionString)}: {problem}.";
        if (KeyPrefix is null || KeyPrefix.Any(char.IsControl))
            yield return $"{nameof(KeyPrefix)}: it must not be null or contain control characters.";
        if (Database < 0) yield return $"{nameof(Database)}: {Database} must not be negative.";
    }

    /// <summary>A host prints the exception twice, and the stack traces would hide the line that matters.</summary>
    private sealed class InvalidOptions(string election, IEnumerable<string> problems)
        : OptionsValidationException(election, typeof(RedisElectionOptions), problems)
    {
        public override string? StackTrace => null;
    }
}
