using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Checks;

/// <summary>Checks who led when.</summary>
internal static class LeadershipAudit
{
    /// <summary>Describes the first token that is not higher than the token before it, or returns null.</summary>
    public static string? FindTokenThatDoesNotRise(IReadOnlyList<DemoEvent> all) => all
        .OfType<Leading>()
        .OrderBy(leading => leading.At)
        .ToArray() is var led ? led
            .Zip(led.Skip(1))
            .Where(pair => pair.Second.Token <= pair.First.Token)
            .Select(pair => $"{pair.Second.Worker} led with token {pair.Second.Token} after {pair.First.Worker} with {pair.First.Token}")
            .FirstOrDefault() : null;

    /// <summary>Describes the first time at which two workers could act as leaders, or returns null.</summary>
    public static string? FindOverlap(IReadOnlyList<DemoEvent> all)
    {
        Tenure[] tenures = [.. all.OfType<Leading>().Select(leading => Tenure.Of(leading, all)).OrderBy(tenure => tenure.From)];
        return tenures
            .Zip(tenures.Skip(1))
            .Where(pair => pair.Second.From < pair.First.To)
            .Select(pair => $"{pair.Second.Worker} led from {pair.Second.From:0.000} s, {pair.First.Worker} until {pair.First.To:0.000} s")
            .FirstOrDefault();
    }

    /// <summary>Describes the first term in which two nodes reported that they led the cluster, or returns null.</summary>
    public static string? FindTermWithTwoLeaders(IReadOnlyList<DemoEvent> all) => all
        .OfType<Elected>()
        .GroupBy(elected => elected.Term, elected => elected.Node)
        .Where(term => term.Distinct().Count() > 1)
        .Select(term => $"term {term.Key}: {string.Join(" and ", term.Distinct())}")
        .FirstOrDefault();

    /// <summary>Returns the history of a partition as that of an election, so that the same checks apply.</summary>
    public static DemoEvent[] OfPartition(IReadOnlyList<DemoEvent> all, int partition) =>
    [
        .. all.Select(happened => happened switch
        {
            PartitionStarted start when start.Partition == partition => new Leading(start.Worker, start.Token, Term: 0) { At = start.At },
            PartitionEnded end when end.Partition == partition => new Lost(end.Worker, end.Token, end.Reason) { At = end.At },
            // The pause stops the work of all partitions, whatever their tokens are.
            AboutToWrite pause => new Acted(DemoAction.Ended, pause.Worker, "") { At = pause.At },
            _ => (DemoEvent?)(happened as Acted),
        }).OfType<DemoEvent>(),
    ];

    /// <summary>One worker's leadership: the time in which the worker could act as leader.</summary>
    private readonly record struct Tenure(string Worker, double From, double To)
    {
        public static Tenure Of(Leading leading, IReadOnlyList<DemoEvent> all)
        {
            double end = all.Where(happened => happened.At >= leading.At && Ends(happened, leading))
                .Select(happened => happened.At)
                .DefaultIfEmpty(double.PositiveInfinity)
                .Min();
            return new Tenure(leading.Worker, leading.At, end);
        }

        // A stopped process does not act. When it wakes, its lease is over, and the fence refuses a write that is still
        // under way.
        private static bool Ends(DemoEvent happened, Leading leading) => happened switch
        {
            Lost lost => lost.Worker == leading.Worker && lost.Token == leading.Token,
            AboutToWrite pause => pause.Worker == leading.Worker && pause.Token == leading.Token,
            Acted { Action: DemoAction.Killed or DemoAction.Ended } death => death.Target == leading.Worker,
            _ => false,
        };
    }
}
