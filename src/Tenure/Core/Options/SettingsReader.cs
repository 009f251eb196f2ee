using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Reads options from a configuration. It refuses unknown keys and invalid values, because otherwise a user would
/// notice the missing option only when it matters. Each class of options lists its settings itself. The framework's
/// binder would find them by reflection, which may not work in a native program.
/// </summary>
internal static class SettingsReader
{
    /// <exception cref="OptionsValidationException">The section does not exist, a key is unknown or a value is not
    /// valid.</exception>
    public static void Apply(string election, IConfiguration configuration, IOptionTable options)
    {
        IEnumerable<string> problems = Missing(configuration) is { } path
            ? [$"the configuration has no section {path}."]
            : configuration.GetChildren().Select(section => Problem(section, options.Settings, options.Title)).OfType<string>();
        BrokenOptionsException.ThrowIfAny(election, options, problems);
    }

    /// <summary>
    /// Returns the path of a section that does not exist, for example because of a typing error. Returns null if the
    /// section exists, even if it is empty.
    /// </summary>
    private static string? Missing(IConfiguration configuration) =>
        configuration is IConfigurationSection section && !section.Exists()
            && !(section is ConfigurationSection own && own.TryGetValue(null, out _)) ? section.Path : null;

    private static string? Problem(IConfigurationSection section, IReadOnlyList<Setting> settings, string owner)
    {
        if (settings.FirstOrDefault(known => known.Key.Equals(section.Key, StringComparison.OrdinalIgnoreCase)) is not { } setting)
            return $"{section.Path} is not an option of {owner}; there are {string.Join(", ", settings.Select(known => known.Key))}.";
        if (section.Value is null && !section.GetChildren().Any()) return null; // Null: the option is not set.
        return setting.Read(section) ? null : $"{section.Path}: '{section.Value}' must be {setting.Rule}.";
    }
}
