using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>The leadership of one of a group's seats, with the candidate that has won it.</summary>
internal sealed record Seat(byte Number, LeaderElection Election, Leadership Leadership) : IAsyncDisposable
{
    public static string NameOf(string group, int number) => SeatName.Of(group, number);

    /// <param name="election">A candidate for the seat. The result owns it, and it is disposed of if there is no result.</param>
    /// <param name="number">The seat's number.</param>
    /// <param name="awaitsDeposed">Whether the victory waits for a <see cref="DepositionNotice"/>.</param>
    /// <param name="cancellationToken">Ends the campaign.</param>
    public static async Task<Seat> WinAsync(LeaderElection election, byte number, bool awaitsDeposed, CancellationToken cancellationToken)
    {
        try
        {
            Leadership leadership = await election.CampaignAsync(cancellationToken);
            if (awaitsDeposed) await WaitForFormerAsync(election, leadership, cancellationToken);
            return new(number, election, leadership);
        }
        catch
        {
            election.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using (Election) await Leadership.ResignAsync(CancellationToken.None);
    }

    /// <summary>
    /// Waits for the work of the seat's deposed holder, and resigns if the wait is cancelled. The victory must prove that the seat's
    /// former member has stopped, also if an operator has deposed it.
    /// </summary>
    private static async Task WaitForFormerAsync(LeaderElection election, Leadership leadership, CancellationToken cancellationToken)
    {
        await new DepositionNotice(election).WaitForFormerAsync(leadership, cancellationToken);
        if (!cancellationToken.IsCancellationRequested) return;
        await leadership.ResignAsync(CancellationToken.None);
        throw new OperationCanceledException(cancellationToken);
    }
}
