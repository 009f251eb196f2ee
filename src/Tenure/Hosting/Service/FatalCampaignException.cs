namespace Tenure;

/// <summary>
/// The candidate of a host can never lead, for example because it lacks a permission. An operator must correct that; the
/// code is not at fault. The host logs the exception twice and stops. The exception has no stack trace, because two
/// traces would hide the line that says what is wrong.
/// </summary>
internal sealed class FatalCampaignException(LeaderElectionException failure)
    : LeaderElectionException(failure.Message, failure.IsTransient)
{
    public override string? StackTrace => null;
}
