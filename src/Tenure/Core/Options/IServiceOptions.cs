namespace Tenure;

/// <summary>
/// The options of one coordination service. They check themselves, and they connect a candidate to the service. So
/// every service works in the same way, with a host or without one.
/// </summary>
internal interface IServiceOptions
{
    /// <summary>The service's name, for messages.</summary>
    static abstract string Service { get; }

    /// <summary>The options that a configuration can set: all public ones.</summary>
    IReadOnlyList<Setting> Settings { get; }

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    IEnumerable<string> Problems();

    /// <summary>One sentence for each rule of this service that the election's name or the candidate's options break.</summary>
    IEnumerable<string> ProblemsOf(string election, LeaderElectionOptions options) => [];

    /// <summary>One sentence for each option that keeps the seats of a group from being separate elections.</summary>
    IEnumerable<string> GroupProblems() => [];

    /// <summary>Connects one candidate to the service. The options are valid, and nothing is sent yet.</summary>
    IElectionBackend Connect(ElectionContext context);
}
