namespace Tenure.Lab.Bench;

/// <summary>What became of the requests of one run. Only the generator's thread changes it.</summary>
internal sealed class LoadCounts
{
    /// <summary>From the time at which a request was due, or was sent if that was earlier.</summary>
    public Latencies SinceDue { get; } = new();

    public Latencies SinceSent { get; } = new();

    public long Started { get; set; }

    public long Succeeded { get; private set; }

    /// <summary>Requests that got an error.</summary>
    public long Refused { get; set; }

    /// <summary>Requests whose stream was reset or whose connection broke.</summary>
    public long Dropped { get; set; }

    /// <summary>Requests of a fixed rate that were due, but still waited for room on a connection at the end.</summary>
    public long Unsent { get; set; }

    public TimeSpan Elapsed { get; set; }

    /// <summary>The CPU time of this whole process.</summary>
    public TimeSpan Cpu { get; set; }

    public void Succeed(long sinceDue, long sinceSent)
    {
        Succeeded++;
        SinceDue.Record(sinceDue);
        SinceSent.Record(sinceSent);
    }
}
