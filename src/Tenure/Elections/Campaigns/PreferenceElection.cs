namespace Tenure;

/// <summary>
/// Lets preferred candidates take over an election, without ending anybody's leadership from outside. The preference election is a
/// second election beside the first. Only preferred candidates campaign in it, and only while they wait. The token of the
/// preference election's leader is a "request" that standbys can see. A standby that leads hands over when it sees a request. It campaigns
/// again when the request is gone, or after the time in which a crashed leader would be replaced. That request then no longer
/// counts, so a preferred candidate that hangs keeps nobody from leading. If a standby cannot read the preference election, it treats
/// the preference election as empty.
/// </summary>
/// <param name="campaign">Runs one campaign for the election itself.</param>
internal sealed class PreferenceElection(
    ElectionContext context, IElectionBackend backend, Func<CancellationToken, ValueTask<Leadership>> campaign) : IDisposable
{
    private const long NoRequest = 0;

    private readonly ElectionJournal _journal = new(
        new ElectionContext(NameOf(context.Name), context.Options.WithoutTokensAbove(), context.Runtime, new DetailLog(context.Logger))
        {
            Instruments = Instruments.Disabled,
        });

    /// <summary>The last request that made this candidate hand over.</summary>
    private long _granted;

    /// <summary>The request for which this candidate handed over in vain.</summary>
    private long _expired;

    /// <summary>The preference election delays no victory for longer than this.</summary>
    private TimeSpan WaitTimeout => context.Options.Terms.RenewEvery;

    /// <summary>The name of an election's preference election, which is itself an election.</summary>
    public static string NameOf(string election) => election + ".preferred";

    /// <summary>The longest name under which this candidate appears at the service.</summary>
    public static string LongestName(string election, LeaderElectionOptions options) =>
        options.Preference == Preference.None ? election : NameOf(election);

    /// <summary>
    /// Campaigns for the election. A standby hands over to preferred candidates, and a preferred candidate asks
    /// standbys to hand over.
    /// </summary>
    public async ValueTask<Leadership> CampaignAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Leadership leadership = context.Options.Preference == Preference.Preferred
                ? await CampaignAsPreferredAsync(cancellationToken)
                : await CampaignAsStandbyAsync(cancellationToken);
            if (leadership.Remaining > TimeSpan.Zero && !cancellationToken.IsCancellationRequested) return leadership;

            // The leadership was lost while we read the preference election, or the caller has cancelled. Nobody has seen this
            // leadership yet.
            await leadership.ResignAsync(CancellationToken.None);
        }
    }

    public void Dispose() => backend.Dispose();

    private async Task<Leadership> CampaignAsPreferredAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task request = context.Runtime.Run(() => RequestAsync(waiting.Token));
        try
        {
            return await campaign(cancellationToken);
        }
        finally
        {
            // Remove the request before anybody learns of the victory. Otherwise standbys would hand over to nobody.
            await context.Runtime.CancelAsync(waiting);
            await request.WaitAsync(WaitTimeout, context.Runtime.Time, CancellationToken.None).SuppressThrowing();
        }
    }

    /// <summary>
    /// Leads on the preference election until this candidate must leave it, and takes part again if it loses. The journal reports
    /// failures.
    /// </summary>
    private async Task RequestAsync(CancellationToken leave)
    {
        Backoff backoff = new(context.Options.RetryDelay, context.Runtime);
        while (true)
        {
            Candidacy candidacy = new(_journal.Context, backend, _journal);
            await using (Leadership request = await candidacy.RunAsync(leave))
                await context.Runtime.WaitForCancellationAsync(request.Lost, leave);
            await backoff.PauseAsync(leave);
        }
    }

    private async Task<Leadership> CampaignAsStandbyAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await WaitForPreferredAsync(cancellationToken);
            Leadership leadership = await campaign(cancellationToken);
            long request = await WaitForRequestAsync(_ => true, WaitTimeout, cancellationToken) ?? NoRequest;
            if (!IsPending(request))
            {
                _ = context.Runtime.Run(() => WatchAsync(leadership));
                return leadership;
            }

            // The work has not begun, so there is nothing to wait for.
            HandOver(leadership, request);
            await leadership.ResignAsync(CancellationToken.None);
        }
    }

    /// <summary>Lets the preferred candidate win, but waits only for a limited time.</summary>
    private async Task WaitForPreferredAsync(CancellationToken cancellationToken)
    {
        long granted = Volatile.Read(ref _granted);
        if (!IsPending(granted)) return;
        bool isWithdrawn =
            await WaitForRequestAsync(request => request != granted, context.Options.LeaseDuration, cancellationToken) is not null;
        cancellationToken.ThrowIfCancellationRequested();
        if (!isWithdrawn) Volatile.Write(ref _expired, granted);
    }

    private async Task WatchAsync(Leadership leadership)
    {
        long? request = await WaitForRequestAsync(IsPending, Timeout.InfiniteTimeSpan, leadership.Lost);
        if (request is not null) HandOver(leadership, request.Value);
    }

    private bool IsPending(long request) => request != NoRequest && request != Volatile.Read(ref _expired);

    private void HandOver(Leadership leadership, long request)
    {
        Volatile.Write(ref _granted, request);
        leadership.HandOver(new EndCause("resigned") { LogEnd = log => log.HandingOver(context.Name, leadership.Token.Number) });
    }

    /// <summary>
    /// Watches the preference election until the awaited request appears, and returns it. Returns null if that takes too long or the
    /// preference election cannot be read.
    /// </summary>
    private async Task<long?> WaitForRequestAsync(Predicate<long> isAwaited, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using TimeoutScope scope = context.Runtime.StartTimeout(timeout, cancellationToken);
        try
        {
            await foreach (LeaderInfo? leader in backend.ObserveAsync(scope.Token))
            {
                long request = leader?.TokenNumber ?? NoRequest;
                if (isAwaited(request)) return request;
            }
        }
        catch (OperationCanceledException) when (scope.Token.IsCancellationRequested)
        {
            // The time is over.
        }
        catch (LeaderElectionException exception)
        {
            context.Logger.BoardUnseen(context.Name, exception.Message);
        }

        return null;
    }
}
