using System.Globalization;
using Microsoft.Extensions.Logging;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// A record which says that an operator has ended a leadership whose work may still run. A leader that is paused or cut off does
/// not notice that, and its work goes on until its deadline. So the successor waits until the deposed leader clears the notice,
/// or for one lease. An expiry and a fast takeover write no notice, and are not delayed.
/// </summary>
/// <remarks>The content is the number of the token in decimal digits.</remarks>
internal sealed partial class DepositionNotice(LeaderElection election)
{
    private const string Key = "tenure-deposed";
    private const string Cleared = "";

    private static readonly TimeSpan ClearTimeout = TimeSpan.FromSeconds(3);

    private TextDocument Record => field ??= new(election.OpenRecord(Key));

    /// <summary>Call it before the deposition, so that no successor can miss it.</summary>
    public async Task WriteAsync(LeaderInfo leader, CancellationToken cancellationToken) =>
        await Record.UpdateAsync(_ => ContentOf(leader.TokenNumber), cancellationToken);

    /// <summary>Returns when no deposed leader's work can run, when the leadership is lost, or at the cancellation.</summary>
    public async Task WaitForFormerAsync(Leadership leadership, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, cancellationToken);
        // A leader that is deposed while it waits must leave its notice, which then also covers its predecessor.
        if (await TryWaitAsync(either.Token)) leadership.ConfirmDeposition = () => ClearAsync(ContentOf(leadership.Token.Number));
    }

    /// <summary>Returns true when no deposed leader's work can run; false at the cancellation, or if notices cannot be read.</summary>
    public async Task<bool> TryWaitAsync(CancellationToken cancellationToken)
    {
        if (election.Backend.Capabilities.DeposeAsync is null) return false;
        using TimeoutScope over = election.Runtime.StartTimeout(election.Options.LeaseDuration, cancellationToken);
        Versioned<string?>? notice = null;
        try
        {
            notice = await Record.ReadAsync(over.Token);
            if (notice.State is not (null or Cleared))
            {
                DeposedLeaderAwaited(election.Logger, election.Name, election.Options.LeaseDuration);
                await WaitUntilClearedAsync(notice, over.Token);
            }
        }
        catch (OperationCanceledException) when (over.Token.IsCancellationRequested)
        {
            if (!over.IsExpired) return false;
            if (notice?.State is not null) await ClearAsync(notice.State);
        }
        catch (LeaderElectionException exception)
        {
            // Elections must work without a permission for this record, and some services report its lack as transient.
            DepositionUnseen(election.Context.OncePerFamily(election.Logger), election.Name, OneLine.Of(exception.Message));
            return false;
        }

        return true;
    }

    [LoggerMessage(280, LogLevel.Warning,
        "Election '{Election}': an operator has made the former leader resign; waiting up to {Limit} for its work to end")]
    internal static partial void DeposedLeaderAwaited(ILogger logger, string election, TimeSpan limit);

    [LoggerMessage(281, LogLevel.Information,
        "Election '{Election}': cannot read the record " + Key + ", so the work does not wait for a deposed leader: {Trouble}")]
    internal static partial void DepositionUnseen(ILogger logger, string election, string trouble);

    private static string ContentOf(long token) => token.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Waits until the former leader has cleared the notice. A store that has lost the record says nothing about the former leader.
    /// </summary>
    private async Task WaitUntilClearedAsync(Versioned<string?> notice, CancellationToken cancellationToken)
    {
        while (notice.State != Cleared)
            notice = await Record.ReadNextAsync(notice.Version, responded: null, cancellationToken);
    }

    private async Task ClearAsync(string expected)
    {
        using CancellationTokenSource timeout = new(ClearTimeout, election.Runtime.Time);
        try
        {
            Versioned<string?> notice = await Record.ReadAsync(timeout.Token);
            if (notice.State == expected) await Record.TryWriteAsync(Cleared, notice.Version, timeout.Token);
        }
        catch (Exception exception) when (exception is LeaderElectionException or OperationCanceledException)
        {
            // A notice that stays only makes the next leader wait.
        }
    }
}
