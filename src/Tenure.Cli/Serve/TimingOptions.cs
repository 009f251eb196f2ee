using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Parsing;
using Tenure.Raft;

namespace Tenure.Cli.Serve;

/// <summary>The flags for the heartbeat interval and the election timeout.</summary>
internal sealed class TimingOptions
{
    /// <summary>The election timeout must be at least this many heartbeat intervals.</summary>
    private const int HeartbeatsPerTimeout = 5;

    private const int MaxElection = 50_000;

    /// <summary>The value of <c>--election-timeout auto</c>.</summary>
    private const int Auto = 0;

    private const int DefaultHeartbeat = 100;
    private const int DefaultElection = 500;

    private readonly Option<int> _heartbeat = TimeUnit.Milliseconds.Flag(
        "--heartbeat-interval",
        "The time between two heartbeats of the leader; with --election-timeout auto, 25 by default.",
        1,
        10_000,
        DefaultHeartbeat);

    private readonly Option<int> _election = new("--election-timeout")
    {
        Description = "The maximum time that a follower waits for a silent leader. The minimum is 3/5 of it. With auto, it follows "
            + $"measured delays, from five heartbeat intervals to 3 s. [{HeartbeatsPerTimeout}-{MaxElection} milliseconds]",
        HelpName = "TIME|auto",
        DefaultValueFactory = _ => DefaultElection,
        CustomParser = ReadElection,
    };

    public Option[] All => [_heartbeat, _election];

    /// <summary>If only one of the two is set, the other one's default yields as far as it has to.</summary>
    public (int Heartbeat, int Election, TimeoutTuning? Tuning) Read(ServeArguments arguments)
    {
        (int heartbeat, int election) = (arguments.Get(_heartbeat), arguments.Get(_election));
        int fitted = Math.Max(DefaultElection, HeartbeatsPerTimeout * heartbeat);
        if (!arguments.IsGiven(_election)) return (heartbeat, fitted, null);
        if (election != Auto)
            return (arguments.IsGiven(_heartbeat) ? heartbeat : Math.Min(heartbeat, election / HeartbeatsPerTimeout), election, null);

        // All that is not tuned, such as the timeouts of requests, keeps at least its default.
        TimeSpan interval = arguments.IsGiven(_heartbeat) ? TimeSpan.FromMilliseconds(heartbeat) : TimeoutTuning.DefaultHeartbeatInterval;
        return (Math.Max(heartbeat, DefaultHeartbeat), fitted, TimeoutTuning.Above(HeartbeatsPerTimeout * interval, interval));
    }

    private static int ReadElection(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        if (text.Equals("auto", StringComparison.OrdinalIgnoreCase)) return Auto;
        if (TimeUnit.Milliseconds.Count(text, HeartbeatsPerTimeout, MaxElection) is { } count) return count;
        result.AddError($"--election-timeout '{text}': {TimeUnit.Milliseconds.Rule(HeartbeatsPerTimeout, MaxElection)}, or auto");
        return DefaultElection;
    }
}
