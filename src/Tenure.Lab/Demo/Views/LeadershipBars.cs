using System.Text;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Views;

/// <summary>
/// Draws one bar per process. The bar shows when the process led, was down, was stopped or was cut off. Events go in,
/// markup comes out; there are no side effects.
/// </summary>
internal static class LeadershipBars
{
    private static readonly string[] Processes = ["w1", "w2", "w3", "n1", "n2", "n3"];

    public static IEnumerable<(string Process, string Bar)> Draw(IReadOnlyList<DemoEvent> all, double now, int cells)
    {
        double perCell = Math.Max(now / cells, 0.25);
        IEnumerable<string> members = all.OfType<PartitionStarted>().Select(started => started.Worker).Distinct().Order();
        return Processes.Concat(members).Select(process => (process, Draw(Changes(all, process), now, perCell)));
    }

    /// <summary>The times at which a process changed its state, each with the new state.</summary>
    private static List<(double At, BarState State)> Changes(IReadOnlyList<DemoEvent> all, string process)
    {
        List<(double, BarState)> changes = [(0, BarState.Waiting)];
        foreach (DemoEvent happened in all)
        {
            if (After(happened, process) is { } state) changes.Add((happened.At, state));
        }

        return changes;
    }

    private static BarState? After(DemoEvent happened, string process) => happened switch
    {
        Leading leading when leading.Worker == process => BarState.Leading,
        PartitionStarted started when started.Worker == process => BarState.Leading,
        PartitionEnded { Reason: not LossReason.HandedOver } ended when ended.Worker == process => BarState.Waiting,
        Acted { Action: DemoAction.Stopped } stop when stop.Target == process => BarState.Waiting,
        Campaigning campaigning when campaigning.Worker == process => BarState.Waiting,
        Lost lost when lost.Worker == process => BarState.Waiting,
        Refused refused when refused.Worker == process => BarState.Refused,
        Elected elected when elected.Node == process => BarState.Leading,
        SteppedDown down when down.Node == process => BarState.Waiting,
        Following following when following.Node == process => BarState.Waiting,
        Acted { Action: DemoAction.Killed or DemoAction.Ended } death when death.Target == process => BarState.Down,
        Acted { Action: DemoAction.Paused } pause when pause.Target == process => BarState.Stopped,
        Acted { Action: DemoAction.Cut } cut when cut.Target == process => BarState.Stopped,
        _ => null,
    };

    private static string Draw(List<(double At, BarState State)> changes, double now, double perCell)
    {
        var bar = new StringBuilder();
        for (double from = 0; from < now; from += perCell) bar.Append(Cell(Strongest(changes, from, from + perCell)));
        return bar.ToString();
    }

    /// <summary>
    /// Chooses the state that a cell shows if the process had several states in the cell's time: the most important
    /// one.
    /// </summary>
    private static BarState Strongest(List<(double At, BarState State)> changes, double from, double to) =>
        (BarState)Math.Max(
            (int)changes.Last(change => change.At <= from).State,
            (int)changes.Where(change => change.At > from && change.At < to).Select(change => change.State).DefaultIfEmpty().Max());

    private static string Cell(BarState state) => state switch
    {
        BarState.Leading => "[green]█[/]",
        BarState.Down => "[red]×[/]",
        BarState.Stopped => "[yellow]░[/]",
        BarState.Refused => "[red]![/]",
        _ => "[grey]·[/]",
    };

    /// <summary>The states, from the least important to the most important.</summary>
    private enum BarState
    {
        Waiting,
        Leading,
        Stopped,
        Down,
        Refused,
    }
}
