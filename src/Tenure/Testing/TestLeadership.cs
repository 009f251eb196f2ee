namespace Tenure;

/// <summary>A leadership without a lease, for one run of a <see cref="WorkTester"/>. Its fences are the real ones.</summary>
internal sealed class TestLeadership : ILeadershipOwner, IAsyncDisposable
{
    /// <summary>Outlasts a breakpoint, and is still a valid timeout for work that derives one from it.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromDays(1);

    private static readonly Lock Gate = new();

    /// <summary>All tests of a process share it, because a tenant's database may outlive a test, and only a work can read it.</summary>
    private static long _lastNumber;

    private readonly HostedElection _hosted;
    private bool _hasHiddenSuccessor;
    private bool _hasEnded;

    private TestLeadership(HostedElection hosted, FencingToken token)
    {
        _hosted = hosted;
        ElectionRuntime runtime = hosted.Election.Runtime;
        Leadership = new Leadership(this, token, runtime.Clock, runtime, runtime.Clock.Now + Duration);
    }

    public Leadership Leadership { get; }

    /// <summary>Raises the fences with a token above all that they know.</summary>
    /// <param name="hosted">The registration.</param>
    /// <param name="scope">The token's scope: the registration's name, or that of one of its jobs or partitions.</param>
    /// <param name="isFormer">Whether a successor raises them again.</param>
    public static async Task<TestLeadership> BeginAsync(HostedElection hosted, string scope, bool isFormer)
    {
        long highest = (await ReadHighestAsync(hosted)).DefaultIfEmpty().Max();
        TestLeadership own = new(hosted, await RaiseAsync(hosted, scope, highest, "test"));
        if (!isFormer) return own;
        FencingToken successor = await RaiseAsync(hosted, scope, highest, "another-replica");
        own._hasHiddenSuccessor = (await ReadHighestAsync(hosted)).Exists(number => number < successor.Number);
        return own;
    }

    public WorkRun CreateRun(CancellationToken stopping) => new(_hosted.Election, Leadership, policy: null, finishTime: null, stopping);

    /// <summary>
    /// Call it when the work is about to start. A successor cannot raise the fence of a database that only the work knows, so
    /// the lease ends instead, after which the work's context refuses to write.
    /// </summary>
    public void OnStarting()
    {
        if (_hasHiddenSuccessor) Leadership.Forfeit();
    }

    /// <summary>A former leader does not notice its loss, so that its writes reach the fence.</summary>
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

    private static async Task<FencingToken> RaiseAsync(HostedElection hosted, string scope, long above, string holder)
    {
        long number;
        lock (Gate) number = _lastNumber = Math.Max(_lastNumber, above) + 1;
        FencingToken token = FencingToken.Create(scope, number, holder);
        if (scope != hosted.Name && !hosted.Registration.HasPartitions) token.SetOrigin(new TokenOrigin(hosted.Name, LeadsPerRun: true));
        await TimedRaise.RaiseAsync(hosted.Fences, token, hosted.Election.Runtime, CancellationToken.None);
        return token;
    }

    /// <summary>Returns one number for each fence.</summary>
    private static async Task<List<long>> ReadHighestAsync(HostedElection hosted)
    {
        List<long> numbers = [];
        foreach (IFence fence in hosted.Fences)
        {
            List<FencingToken?> tokens = [(await fence.GetStatusAsync()).Highest];
            if (fence is IMultiElectionFence shared and not IGroupFence) tokens.AddRange(await shared.ListTokensAsync(default));
            numbers.Add(tokens.Max(token => token?.Number ?? 0));
        }

        return numbers;
    }

    private void End(LossReason reason)
    {
        if (!Interlocked.Exchange(ref _hasEnded, true)) Leadership.End(reason);
    }
}
