namespace Tenure.Cli.Doctor;

/// <summary>A member's heartbeat interval and election timeout.</summary>
/// <param name="IsReported">Whether the member has reported both. Otherwise one is the default.</param>
internal sealed record ServerTiming(TimeSpan Heartbeat, TimeSpan ElectionTimeout, bool IsReported)
{
    /// <summary>The defaults of etcd.</summary>
    public static readonly ServerTiming Default = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(1000), IsReported: false);

    /// <summary>The limit of an automatic election timeout; null if the timeout is fixed.</summary>
    public TimeSpan? Ceiling { get; init; }

    /// <summary>Reads the metrics of <c>tenure serve</c>.</summary>
    public static ServerTiming Of(Metrics? metrics)
    {
        return (Time("tenure_heartbeat_interval_seconds"), Time("tenure_election_timeout_seconds")) is ({ } heartbeat, { } election)
            ? new(heartbeat, election, IsReported: true) { Ceiling = Time("tenure_election_timeout_ceiling_seconds") }
            : Default;

        TimeSpan? Time(string name) => metrics?[name] is { } seconds and > 0 and < 3600 ? TimeSpan.FromSeconds(seconds) : null;
    }

    /// <summary>Reads the page /debug/vars of etcd.</summary>
    public static ServerTiming Read(string page)
    {
        TimeSpan? heartbeat = Flag("heartbeat-interval"), election = Flag("election-timeout");
        return new(heartbeat ?? Default.Heartbeat, election ?? Default.ElectionTimeout, heartbeat is not null && election is not null);

        TimeSpan? Flag(string name) =>
            int.TryParse(ServerFlags.Find(page, name), out int time) && time > 0 ? TimeSpan.FromMilliseconds(time) : null;
    }
}
