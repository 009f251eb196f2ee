namespace Tenure;

/// <summary>
/// The candidate of a host can never lead, for example because it lacks a permission. An operator must correct that; the
/// code is not at fault. The exception is logged without a stack trace, which would hide the line that says what is wrong.
/// </summary>
internal sealed class FatalCampaignException(LeaderElectionException failure)
    : LeaderElectionException(failure.Message, failure.IsTransient)
{
    public override string? StackTrace => null;
}
