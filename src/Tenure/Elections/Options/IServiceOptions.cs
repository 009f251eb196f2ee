namespace Tenure;

/// <summary>The options of a backend, which may also have rules for the elections that it holds.</summary>
internal interface IServiceOptions : IOptionTable
{
    /// <summary>The service's name, for messages.</summary>
    string Service { get; }

    /// <summary>The lease of a candidate that sets none; null unless this service needs a longer one than the others.</summary>
    TimeSpan? DefaultLease => null;

    string IOptionTable.Subject(string election) => $"Election '{election}', {Service}";

    /// <summary>One sentence for each rule of this service that the election's name or the candidate's options break.</summary>
    IEnumerable<string> ProblemsOf(string election, LeaderElectionOptions options) => [];

    /// <summary>One sentence for each option that fits only one election, if these options must serve several.</summary>
    IEnumerable<string> ProblemsIfShared() => [];
}
