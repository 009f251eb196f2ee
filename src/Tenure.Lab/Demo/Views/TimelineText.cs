using Tenure.Cli.Output;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Views;

/// <summary>
/// Describes events in words, one after another. Workers write twenty records a second. So only the first record that a
/// leader writes to each place gets a line.
/// </summary>
internal sealed class TimelineText
{
    private readonly HashSet<(long Token, bool Fenced, bool Database)> _writing = [];

    public string? Describe(DemoEvent happened) => Words(happened) is { } words ? $"{happened.At,7:0.000}  {words}" : null;

    private string? Words(DemoEvent happened) => happened switch
    {
        Leading leading => $"{leading.Worker} LEADS with token {leading.Token} (term {leading.Term})",
        Lost lost => $"{lost.Worker} is notified that it lost token {lost.Token}: {lost.Reason.InWords()}",
        Acknowledged record when _writing.Add((record.Token, record.Fenced, record.Database)) =>
            $"{record.Worker} writes: record {record.N} with token {record.Token} is accepted",
        TickStarted started => $"{started.Worker} starts tick {started.Tick:HH:mm:ss}",
        PartitionStarted started => $"{started.Worker} OWNS partition {started.Partition} with token {started.Token}",
        PartitionEnded { Reason: LossReason.HandedOver } ended => $"{ended.Worker} hands over partition {ended.Partition}",
        PartitionEnded ended => $"{ended.Worker} has lost partition {ended.Partition}: {ended.Reason.InWords()}",
        Refused refused =>
            $"{refused.Worker} is REFUSED: record {refused.N}{(refused.Partition is { } partition ? $" of partition {partition}" : "")} "
            + $"with token {refused.Presented}; the highest is {refused.Highest}",
        Elected elected => $"{elected.Node} leads the cluster in term {elected.Term}",
        SteppedDown down => $"{down.Node} no longer leads the cluster (term {down.Term})",
        Following following => $"{following.Node} follows {following.Leader} (term {following.Term})",
        Acted acted => Words(acted),
        _ => null,
    };

    private static string Words(Acted acted)
    {
        string note = acted.Note.Length > 0 ? $": {acted.Note}" : "";
        return acted.Action switch
        {
            DemoAction.Started => $"{acted.Target} is started {acted.Note}",
            DemoAction.Killed => $"{acted.Target} is KILLED{note}",
            DemoAction.Stopped => $"{acted.Target} is stopped{note}",
            DemoAction.Paused => $"{acted.Target} is PAUSED{note}",
            DemoAction.Continued => $"{acted.Target} is woken{note}",
            DemoAction.Cut => $"{acted.Target} is CUT OFF{note}",
            DemoAction.Healed => $"{acted.Target} is healed{note}",
            DemoAction.Transferred => $"{acted.Target} is handed the cluster's leadership {acted.Note}",
            DemoAction.Landed => $"{acted.Target}'s late write LANDS{note}",
            DemoAction.Unfenced or DemoAction.Moved => $"{acted.Target}{note}",
            _ => $"{acted.Target} EXITED unexpectedly{note}",
        };
    }
}
