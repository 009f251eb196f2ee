using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Reads options from a configuration. It refuses unknown keys and invalid values, because otherwise a user would
/// notice the missing option only when it matters.
/// </summary>
internal static class SettingsReader
{
    /// <exception cref="OptionsValidationException">The section does not exist, a key is unknown or a value is not
    /// valid.</exception>
    public static void Apply(string election, IConfiguration configuration, IOptionTable options)
    {
        IReadOnlyList<Setting> rows = options.Settings;
        IEnumerable<string> problems = configuration is IConfigurationSection whole && IsMissing(whole)
            ? [ProblemOfMissing(whole)]
            : configuration.GetChildren().Select(Read).OfType<string>();
        BrokenOptionsException.ThrowIfAny(election, options, problems);

        string? Read(IConfigurationSection section)
        {
            Setting? row = rows.FirstOrDefault(known => known.Key.Equals(section.Key, StringComparison.OrdinalIgnoreCase));
            if (row is null) return $"{section.Path} is not an option of {options.Title}; there are {KeysOf(options)}.";
            if (!section.Exists()) return null; // Null: the option is not set.
            if (row is Setting<TimeSpan?> && new DurationText(section.Path, section.Value ?? "").Ambiguity is { } problem) return problem;
            return row.TryRead(section) ? null : options.ProblemOfValue(section, row);
        }
    }

    public static string KeysOf(IOptionTable options) => string.Join(", ", options.Settings.Select(row => row.Key));

    public static string ProblemOfMissing(IConfigurationSection section) => $"the configuration has no section {section.Path}.";

    /// <summary>An empty section is not missing, although the framework says that it does not exist.</summary>
    private static bool IsMissing(IConfigurationSection section)
    {
        bool isDeclared = section is ConfigurationSection own && own.TryGetValue(null, out _);
        return !isDeclared && !section.Exists();
    }
}
