namespace Tenure;

/// <summary>A leadership without a lease, for one run of a <see cref="WorkTester"/>. Its fences are the real ones.</summary>
internal sealed class TestLeadership : ILeadershipOwner, IAsyncDisposable
{
    /// <summary>Outlasts a breakpoint, and is still a valid timeout for work that derives one from it.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromDays(1);

    /// <summary>A former leader's work may retry until it is cancelled. Other work must first get to its next writes.</summary>
    private static readonly TimeSpan TimeAfterRefusal = TimeSpan.FromSeconds(2);

    private static readonly Lock Gate = new();

    /// <summary>All tests of a process share it, because a tenant's database may outlive a test, and only a work can read it.</summary>
    private static long _lastNumber;

    private readonly HostedElection _hosted;
    private readonly bool _isFormer;
    private bool _wasRefused;
    private bool _hasEnded;

    private TestLeadership(HostedElection hosted, string scope, long above, bool isFormer)
    {
        _hosted = hosted;
        _isFormer = isFormer;
        ElectionRuntime runtime = hosted.Election.Runtime;
        FencingToken token = NextToken(scope, above, "test", new WriteJournal(hosted.Logger, runtime, (_, _, _) => OnRefused()));
        Leadership = new Leadership(this, token, runtime.Clock, runtime, runtime.Clock.Now + Duration);
    }

    public Leadership Leadership { get; }

    /// <summary>Raises the fences with a token above all that they know.</summary>
    /// <param name="hosted">The registration.</param>
    /// <param name="scope">The token's scope: the registration's name, or that of one of its jobs or partitions.</param>
    /// <param name="isFormer">Whether a successor raises them again.</param>
    public static async Task<TestLeadership> BeginAsync(HostedElection hosted, string scope, bool isFormer)
    {
        long highest = await ReadHighestAsync(hosted.FencesOf(scope));
        TestLeadership leader = new(hosted, scope, highest, isFormer);
        await leader.RaiseAsync(leader.Leadership.Token);
        if (isFormer) await leader.RaiseAsync(leader.NextToken(scope, highest, "another-replica", writes: null));
        return leader;
    }

    /// <summary>
    /// Ends a former leader's lease, when its work is about to start. Its contexts then also refuse to write to a tenant's
    /// database, which only the work knows, and in which no successor has raised the fence.
    /// </summary>
    public void OnStarting()
    {
        if (_isFormer) Leadership.Forfeit();
    }

    /// <summary>A former leader is not cancelled yet, so that its work goes on to its writes.</summary>
    void ILeadershipOwner.Wake()
    {
    }

    void ILeadershipOwner.HandOver() => End(LossReason.HandedOver);

    void ILeadershipOwner.Stall(TimeSpan timeout) => End(LossReason.Stalled);

    async Task ILeadershipOwner.ResignAsync(Leadership leadership)
    {
        CallerContext.Leave();
        End(LossReason.Resigned);
        await leadership.DrainedAsync().SuppressThrowing();
        leadership.Forfeit();
    }

    public ValueTask DisposeAsync() => Leadership.DisposeAsync();

    private static async Task<long> ReadHighestAsync(IReadOnlyList<IFence> fences)
    {
        List<FencingToken?> tokens = [];
        foreach (IFence fence in fences)
        {
            tokens.Add((await fence.GetStatusAsync()).Highest);
            if (fence is IMultiElectionFence shared and not IGroupFence) tokens.AddRange(await shared.ListTokensAsync(default));
        }

        return tokens.Max(token => token?.Number) ?? 0;
    }

    private FencingToken NextToken(string scope, long above, string holder, WriteJournal? writes)
    {
        long number;
        lock (Gate) number = _lastNumber = Math.Max(_lastNumber, above) + 1;
        FencingToken token = FencingToken.Create(scope, number, holder) with { Writes = writes };
        bool isOfJobSet = scope != _hosted.Name && !_hosted.Registration.HasPartitions;
        if (isOfJobSet) token.SetOrigin(new TokenOrigin(_hosted.Name));
        return token;
    }

    private Task RaiseAsync(FencingToken token) =>
        TimedRaise.RaiseAsync(_hosted.FencesOf(token.Scope), token, _hosted.Election.Runtime, default);

    private void OnRefused()
    {
        if (_isFormer && !Interlocked.Exchange(ref _wasRefused, true)) _ = EndLaterAsync();

        async Task EndLaterAsync()
        {
            await _hosted.Election.Runtime.DelayAsync(TimeAfterRefusal, CancellationToken.None);
            End(LossReason.DeadlinePassed);
        }
    }

    private void End(LossReason reason)
    {
        if (!Interlocked.Exchange(ref _hasEnded, true)) Leadership.End(reason);
    }
}
