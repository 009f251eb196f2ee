namespace Tenure.Simulator.World;

/// <summary>
/// Checks one property. docs/dev/verification.md describes which code a checker shares with the code that it checks.
/// </summary>
internal interface IChecker
{
    /// <summary>How many questions the checker could not decide.</summary>
    int Undecided => 0;

    /// <summary>Returns the violation that this observation shows, or null.</summary>
    Violation? Observe(TimeSpan at, Observation observation);

    /// <summary>Checks at the end of the run what can only be checked as a whole.</summary>
    Violation? Finish(TimeSpan at);
}
