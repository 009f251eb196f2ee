using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using StackExchange.Redis;
using StackExchange.Redis.Availability;
using Tenure.Redis;

namespace Tenure;

/// <summary>Where Redis or Valkey holds an election, and how a candidate uses it.</summary>
public sealed class RedisElectionOptions : RecordElectionOptions, IServiceOptions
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

    /// <summary>
    /// In a host: the key of an <see cref="IConnectionMultiplexer"/> in the container, or else a name in the configuration's section
    /// <c>ConnectionStrings</c>. It replaces <see cref="Connection"/> and <see cref="ConnectionString"/>.
    /// </summary>
    public string? ConnectionName
    {
        get;
        set => field = value ?? "";
    }

    /// <summary>The start of the election's keys and channels; <c>tenure:</c> by default.</summary>
    public string KeyPrefix { get; set; } = "tenure:";

    /// <summary>The number of the database; by default that of the connection.</summary>
    public int? Database { get; set; }

    string IServiceOptions.Service => "Redis";

    IReadOnlyList<Setting> IOptionTable.Settings => [.. OwnSettings, .. CommonSettings];

    private IReadOnlyList<Setting> OwnSettings =>
    [
        Setting.Text(ConnectionString, value => ConnectionString = value)
            .Check(text => text is null || Connection is not null ? null : RedisConnectionString.Problem(text)),
        Setting.Text(ConnectionName, value => ConnectionName = value),
        Setting.Text(KeyPrefix, value => KeyPrefix = value).Check(prefix =>
            prefix is null || prefix.Any(char.IsControl) ? "it must not be null or contain control characters" : null),
        Setting.WholeNumber(Database, value => Database = value).Must(number => number is null or >= 0, "not be negative"),
    ];

    string IOptionTable.ProblemOfValue(IConfigurationSection section, Setting row) => section.Value is null
        ? $"{section.Path} must be a single value."
        : $"{section.Path}: '{OneLine.Of(section.Value)}' must be {row.Syntax}.";

    /// <exception cref="OptionsValidationException">The section is missing, or a key or a value is wrong.</exception>
    internal void Read(string election, IConfiguration configuration)
    {
        if (configuration is IConfigurationSection section)
            BrokenOptionsException.ThrowIfAny(election, this, SectionProblems(section));
        SettingsReader.Apply(election, configuration, this);
    }

    /// <summary>Checks the options that only Redis has. The election on its records checks the inherited ones.</summary>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    internal void Validate(string election) => BrokenOptionsException.ThrowIfAny(
        election, this, [.. ConnectionProblems(), .. OwnSettings.SelectMany(row => row.Problems())]);

    /// <summary>Opens the record with a given name. The options are valid.</summary>
    internal RedisRecord Open(RedisConnection connection, string name, bool ownsConnection = false) =>
        new(connection, Database ?? connection.Database, KeyPrefix + name, WaitIfMissing, ownsConnection) { Prefix = KeyPrefix };

    private IEnumerable<string> ConnectionProblems()
    {
        if (Connection is null && ConnectionString is null && ConnectionName is not null)
        {
            yield return $"{nameof(ConnectionName)} needs a host; set {nameof(ConnectionString)} or {nameof(Connection)}.";
        }
        else if (Connection is null && ConnectionString is null)
        {
            yield return $"set {nameof(ConnectionString)} or {nameof(Connection)}, "
                + $"or register an {nameof(IConnectionMultiplexer)} in the host's services.";
        }

        if (Connection is not null && ConnectionString is not null)
            yield return $"set either {nameof(ConnectionString)} or {nameof(Connection)}, not both.";
        if (Connection is IConnectionGroup) yield return ScriptGate.GroupProblem;
    }

    /// <summary>A section without keys must not select the container's multiplexer, which may reach another server.</summary>
    private IEnumerable<string> SectionProblems(IConfigurationSection section)
    {
        if (!section.Exists()) yield return SettingsReader.ProblemOfMissing(section);
        if (!string.IsNullOrEmpty(section.Value))
            yield return $"{section.Path} must be a section with the keys {SettingsReader.KeysOf(this)}, not a text.";
    }
}
