namespace Tenure.Embedded.Tests.Deployments;

/// <summary>
/// The longest time without a leader's work while three members become five, with default settings and TLS. Two newcomers
/// start, and then the others restart in turn. Each trial has a new cluster.
/// </summary>
internal static class GrowthMeasurement
{
    public const string Verb = "measure-growth";

    private static readonly TimeSpan Target = TimeSpan.FromSeconds(0.5);

    public static async Task<int> RunAsync(int trials)
    {
        Dictionary<EmbeddedElections, List<double>> gaps =
            Enum.GetValues<EmbeddedElections>().ToDictionary(kind => kind, _ => new List<double>());
        for (int trial = 0; trial < trials; trial++)
        {
            foreach ((EmbeddedElections kind, List<double> times) in gaps) times.Add((await MeasureAsync(kind)).TotalMilliseconds);
        }

        foreach ((EmbeddedElections kind, List<double> times) in gaps) Processes.TakeoverMeasurement.Report($"{kind}", times);
        return 0;
    }

    private static async Task<TimeSpan> MeasureAsync(EmbeddedElections elections)
    {
        await using Fleet fleet = await Fleet.StartAsync(hasDefaultSettings: true);
        Release three = new(fleet.NewPeers(Fleet.Machines[..3]), elections);
        Release five = three with { Peers = three.Peers.AddRange(fleet.NewPeers(Fleet.Machines[3..])) };
        TimeSpan gap = default;
        await fleet.CheckAsync(async () =>
        {
            foreach (string name in three.Names) await fleet.StartAsync(name, three);
            await fleet.SettledAsync(three);
            TimeSpan began = ReplicaProgram.Now;
            foreach (string name in five.Names.Reverse())
            {
                if (three.Peers.ContainsKey(name)) await fleet.StopAsync(name);
                await fleet.StartAsync(name, five);
                await fleet.ReadyAsync(name);
            }

            await fleet.SettledAsync(five);
            TimeSpan ended = ReplicaProgram.Now;
            await fleet.WaitAsync("the leader has printed its lease", () => fleet.History.Leads[^1].Until > ended);
            gap = fleet.History.LongestGap(began, ended);
        });
        // The log shows the cause of a time above the target.
        string[] lines = [$"{elections}: {gap}", .. fleet.History.Leads.Select(lead => $"{lead}"), .. fleet.Log];
        if (gap > Target) await Console.Error.WriteLineAsync(string.Join('\n', lines));
        return gap;
    }
}
