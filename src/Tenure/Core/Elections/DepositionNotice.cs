using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// A record which says that an operator has ended a leadership whose work may still run. A leader that is paused or cut off does
/// not notice that, and its work goes on until its deadline. So the successor waits until the deposed leader clears the notice,
/// or for one lease. An expiry and a fast takeover write no notice, and are not delayed.
/// </summary>
/// <remarks>The content is the number of the token in decimal digits. A cleared notice is empty.</remarks>
internal sealed partial class DepositionNotice(LeaderElection election)
{
    private const string Key = "tenure-deposed";

    private static readonly TimeSpan ClearTimeout = TimeSpan.FromSeconds(3);

    private ServiceRecord Record => field ??= election.OpenServiceRecord(Key);

    /// <summary>Call it before the deposition, so that no successor can miss it.</summary>
    public async Task WriteAsync(LeaderInfo leader, CancellationToken cancellationToken)
    {
        for (Backoff backoff = new(election.Runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            VersionedContent? found = await Record.ReadAsync(cancellationToken);
            if (await Record.TryWriteAsync(ContentOf(leader.TokenNumber), found?.Version, cancellationToken) is not null) return;
        }
    }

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
        using CancellationTokenSource expired = new(election.Options.LeaseDuration, election.Runtime.Time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(expired.Token, cancellationToken);
        VersionedContent? notice = null;
        try
        {
            notice = await Record.ReadAsync(over.Token);
            if (notice is { Content.IsEmpty: false })
            {
                DeposedLeaderAwaited(election.Logger, election.Name, election.Options.LeaseDuration);
                await WaitUntilClearedAsync(notice, over.Token);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            if (!expired.IsCancellationRequested) return false;
            if (notice is not null) await ClearAsync(notice.Content);
        }
        catch (LeaderElectionException exception)
        {
            // Elections must work without a permission for this record, and some services report its lack as transient.
            DepositionUnseen(election.Logger, election.Name, OneLine.Of(exception.Message));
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

    private static byte[] ContentOf(long token) => Encoding.ASCII.GetBytes(token.ToString(CultureInfo.InvariantCulture));

    /// <summary>A store that has lost the record says nothing about the former leader.</summary>
    private async Task WaitUntilClearedAsync(VersionedContent? notice, CancellationToken cancellationToken)
    {
        while (notice is not { Content.IsEmpty: true })
            notice = await Record.ReadNextAsync(notice?.Version, responded: () => { }, cancellationToken);
    }

    private async Task ClearAsync(ReadOnlyMemory<byte> expected)
    {
        using CancellationTokenSource timeout = new(ClearTimeout, election.Runtime.Time);
        try
        {
            if (await Record.ReadAsync(timeout.Token) is { } found && found.Content.Span.SequenceEqual(expected.Span))
                await Record.TryWriteAsync(ReadOnlyMemory<byte>.Empty, found.Version, timeout.Token);
        }
        catch (Exception exception) when (exception is LeaderElectionException or OperationCanceledException)
        {
            // A notice that stays only makes the next leader wait.
        }
    }
}
