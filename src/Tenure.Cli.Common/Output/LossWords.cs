namespace Tenure.Cli.Output;

/// <summary>Describes why a leadership ended, as a part of a sentence.</summary>
internal static class LossWords
{
    public static string InWords(this LossReason reason, Leadership leadership) =>
        leadership.Cause?.Reason == ElectionProblem.OtherKind ? "it handed over to a group of the same name" : reason.InWords();

    public static string InWords(this LossReason reason) => reason switch
    {
        LossReason.Resigned => "it resigned",
        LossReason.DeadlinePassed => "its deadline passed",
        LossReason.LeaseGone => "its lease no longer exists",
        LossReason.Paused => "it was paused",
        LossReason.Stalled => "its work made no progress",
        LossReason.Refused => "the backend refused to continue",
        LossReason.HandedOver => "it handed over to a preferred candidate",
        _ => "its entry was removed",
    };
}
