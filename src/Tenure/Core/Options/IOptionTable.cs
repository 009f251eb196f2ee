namespace Tenure;

/// <summary>A class of options that can be read from a configuration and validated.</summary>
internal interface IOptionTable
{
    /// <summary>The options that a configuration can set.</summary>
    IReadOnlyList<Setting> Settings => [];

    /// <summary>What the message about an unknown key calls these options.</summary>
    string Title => GetType().Name;

    /// <summary>What a host's messages about these options begin with, such as <c>Election 'report'</c>.</summary>
    string Subject(string election);

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    IEnumerable<string> Problems() => [];
}
