namespace Tenure;

/// <summary>
/// The options of one coordination service. They check themselves, and they connect a candidate to the service. So
/// every service works in the same way, with a host or without one.
/// </summary>
internal interface IServiceOptions : IOptionTable
{
    /// <summary>The service's name, for messages.</summary>
    string Service { get; }

    string IOptionTable.Subject(string election) => $"Election '{election}', {Service}";

    /// <summary>One sentence for each rule of this service that the election's name or the candidate's options break.</summary>
    IEnumerable<string> ProblemsOf(string election, LeaderElectionOptions options) => [];

    /// <summary>One sentence for each option that keeps the seats of a group from being separate elections.</summary>
    IEnumerable<string> GroupProblems() => [];

    /// <summary>Connects one candidate to the service. The options are valid, and nothing is sent yet.</summary>
    IElectionBackend Connect(ElectionContext context);
}
