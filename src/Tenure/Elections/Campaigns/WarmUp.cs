using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure;

/// <summary>
/// Runs a complete takeover once, without any visible effect: one candidate resigns, and another one that waits becomes
/// the leader. .NET compiles code when it runs for the first time. Without the warm-up, that would happen during a
/// real takeover, when everybody is waiting.
/// </summary>
internal static class WarmUp
{
    /// <summary>A candidate without competitors leads by then. A process that ends earlier needs no warm-up.</summary>
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(1);

    /// <summary>The lease is short, so that the warm-up includes a renewal.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1);

    private static int _isScheduled;

    /// <summary>
    /// Starts the warm-up in the background, once in a process, some time after its first campaign began. Native code
    /// needs none.
    /// </summary>
    public static void Schedule(Func<Task> warmUp)
    {
        if (RuntimeFeature.IsDynamicCodeCompiled && Interlocked.Exchange(ref _isScheduled, 1) == 0)
            _ = RunLaterAsync(warmUp);
    }

    /// <summary>Runs a takeover between two candidates of an election that nobody else knows.</summary>
    /// <param name="open">Creates the backend of one candidate.</param>
    public static async Task RunAsync(BackendFactory open)
    {
        using LeaderElection first = Candidate("first");
        using LeaderElection second = Candidate("second");
        await using Leadership leadership = await first.CampaignAsync();
        Task<Leadership> next = second.CampaignAsync().AsTask();

        // The second candidate starts to wait, and the first one renews its lease.
        await first.Runtime.DelayAsync(Lease / 2, CancellationToken.None);
        await leadership.ResignAsync();
        await (await next).DisposeAsync();

        // When a connection breaks, the framework writes the call stack into the exception and reads debug symbols for
        // it. This takes 20 ms the first time.
        ExceptionDispatchInfo.SetCurrentStackTrace(new IOException());

        LeaderElection Candidate(string name)
        {
            LeaderElectionOptions options = new() { CandidateId = name, LeaseDuration = Lease };
            ElectionRuntime runtime = ElectionRuntime.Of(time: null);
            ElectionContext context = new("warm-up", options, runtime, NullLogger.Instance) { Instruments = Instruments.Disabled };
            return new LeaderElection(context, open(context));
        }
    }

    private static async Task RunLaterAsync(Func<Task> warmUp)
    {
        ElectionRuntime runtime = ElectionRuntime.Of(time: null);
        await runtime.DelayAsync(Later, CancellationToken.None);

        // The compiler must not delay the renewals of real elections.
        await runtime.SwitchToThreadPool();
        try
        {
            await warmUp();
        }
        catch (Exception)
        {
            // Without the warm-up, the first takeover is slower but still correct.
        }
    }
}
