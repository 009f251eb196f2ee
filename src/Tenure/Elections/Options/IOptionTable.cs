using Microsoft.Extensions.Configuration;

namespace Tenure;

/// <summary>
/// A class of options with a table of itself, from which it is read, validated and documented. The framework's binder
/// would find the options by reflection, which may not work in a native program.
/// </summary>
internal interface IOptionTable
{
    /// <summary>One row for each option, with its present value.</summary>
    IReadOnlyList<Setting> Settings { get; }

    /// <summary>What the message about an unknown key calls these options.</summary>
    string Title => GetType().Name;

    /// <summary>What a host's messages about these options begin with, such as <c>Election 'report'</c>.</summary>
    string Subject(string election);

    /// <summary>One sentence for each broken rule that involves several options. It begins with an option's name.</summary>
    IEnumerable<string> ProblemsAcrossOptions() => [];

    /// <summary>The sentence for a value that its row cannot read.</summary>
    string ProblemOfValue(IConfigurationSection section, Setting row) =>
        $"{section.Path}: '{OneLine.Of(section.Value ?? "")}' must be {row.Syntax}{row.Hint}.";
}
