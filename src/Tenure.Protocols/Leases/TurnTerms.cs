namespace Tenure.Protocols.Leases;

/// <summary>How long a candidate that has given up leaves a free election to the others: see <see cref="Turn"/>.</summary>
/// <param name="AfterOwn">After its own leadership. All others have won by then, also those that have given up earlier.</param>
/// <param name="AfterSuccessor">After a later leadership. A candidate that has not given up has won by then.</param>
internal sealed record TurnTerms(TimeSpan AfterOwn, TimeSpan AfterSuccessor)
{
    /// <summary>A queue has no vacancy while a candidate waits in it. One that has given up stands outside, and watches.</summary>
    public static readonly TurnTerms InQueue = new(AfterOwn: TimeSpan.FromSeconds(1), AfterSuccessor: TimeSpan.Zero);

    /// <summary>For a backend whose candidates race for a free lease.</summary>
    /// <param name="poll">How often a waiting candidate reads the lease.</param>
    /// <param name="isNotified">Whether it usually learns of a release at once.</param>
    /// <param name="renewEvery">On a slow backend, the user has chosen a longer lease.</param>
    public static TurnTerms InRace(TimeSpan poll, bool isNotified, TimeSpan renewEvery)
    {
        TimeSpan second = TimeSpan.FromSeconds(1);
        TimeSpan notice = isNotified ? TimeSpan.Zero : poll;
        TimeSpan afterSuccessor = Longer(second, notice + (second / 2));
        TimeSpan slowBackend = renewEvery < second * 5 ? renewEvery : second * 5;
        return new(Longer(Longer(poll, notice + afterSuccessor) + second, slowBackend), afterSuccessor);
    }

    private static TimeSpan Longer(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
