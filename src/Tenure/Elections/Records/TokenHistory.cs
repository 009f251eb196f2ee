namespace Tenure.Records;

/// <summary>What one candidate remembers of an election, in case the store forgets it.</summary>
internal sealed class TokenHistory(TimeProvider time)
{
    /// <summary>Tokens follow the date at the rate of a restored cluster's revisions: see ADR 20.</summary>
    private const long TicksPerToken = TimeSpan.TicksPerSecond / 100_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Lock _gate = new();
    private (long Token, TimeSpan Lease) _highest;
    private long _lost;

    /// <summary>The highest token that this candidate has read or written, and the duration of its lease.</summary>
    public (long Token, TimeSpan Lease) Highest
    {
        get
        {
            lock (_gate) return _highest;
        }
    }

    public void Add(long token, TimeSpan lease = default)
    {
        lock (_gate)
        {
            if (token > _highest.Token) _highest = (token, lease);
        }
    }

    /// <summary>Whether the loss of this token is new, so that it is logged once.</summary>
    public bool IsNewLoss(long token) => Interlocked.Exchange(ref _lost, token) != token;

    /// <summary>
    /// Returns the number for a new leadership. The last number plus one is enough while the store keeps its data. The
    /// date keeps the numbers rising if the store has lost writes that this candidate never saw.
    /// </summary>
    public long Next(long above) => Math.Max(Math.Max(Highest.Token, above) + 1, NumberOfDate(time));

    public static long NumberOfDate(TimeProvider time) => (time.GetUtcNow() - Epoch).Ticks / TicksPerToken;
}
