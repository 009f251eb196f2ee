using Microsoft.Extensions.Configuration;

namespace Tenure;

/// <summary>A row of an <see cref="IOptionTable"/>: one option's name, its parser and its rules.</summary>
internal abstract partial class Setting(string key, string syntax, Func<IConfigurationSection, bool> read)
{
    public string Key => key;

    /// <summary>What a configuration must contain, to complete "it must be".</summary>
    public string Syntax => syntax;

    /// <summary>An example or a warning, which follows <see cref="Syntax"/> in a message.</summary>
    public string Hint { get; private init; } = "";

    /// <summary>Sets the option from its section. Returns false if the value does not have the option's syntax.</summary>
    public bool TryRead(IConfigurationSection section) => read(section);

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    public abstract IEnumerable<string> Problems();
}

/// <summary>A row with the option's value. Its rules run only for validation, because some of them read files.</summary>
internal sealed class Setting<T>(string key, T value, string syntax, Func<IConfigurationSection, bool> read)
    : Setting(key, syntax, read)
{
    private readonly List<Func<T, IEnumerable<string?>>> _rules = [];

    public T Value => value;

    private string ValueText => typeof(T) == typeof(string) ? $"'{value}'" : FormattableString.Invariant($"{value}");

    /// <summary>Adds a rule with the message "KEY: VALUE must REQUIREMENT." For a secret, use <see cref="Check"/>.</summary>
    public Setting<T> Must(Func<T, bool> isValid, string requirement) =>
        Check(actual => isValid(actual) ? null : $"{ValueText} must {requirement}");

    /// <summary>Adds a rule that returns a problem or null. Its message is "KEY: PROBLEM."</summary>
    public Setting<T> Check(Func<T, string?> problem) => CheckMany(actual => [problem(actual)]);

    /// <summary>Adds a rule that can find several problems, such as one for each entry of a list.</summary>
    public Setting<T> CheckMany(Func<T, IEnumerable<string?>> problems)
    {
        _rules.Add(problems);
        return this;
    }

    public override IEnumerable<string> Problems() =>
        _rules.SelectMany(rule => rule(value)).OfType<string>().Select(problem => $"{Key}: {problem}.");
}
