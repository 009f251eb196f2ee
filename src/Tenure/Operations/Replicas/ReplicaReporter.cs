using System.Collections.Concurrent;
using System.Diagnostics;
using System.Numerics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Replicas;

/// <summary>
/// Keeps a host's entry in each existing <see cref="ReplicaDocument"/> of its <see cref="LocalReplica.QueriedOwners"/>, or else in that of
/// one election. It writes only after a change or a request. Its failures reach neither a work nor the health check.
/// </summary>
internal sealed class ReplicaReporter(IServiceProvider services) : IDisposable
{
    /// <summary>A dashboard usually comes with a deployment, so the search for its other lists slows to one in so many polls.</summary>
    private const int MaxPollsPerSearch = 64;

    /// <summary>The host's campaigns have begun by then.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long a backend that does not respond can delay the stop.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A test's fake clock must neither stop the reports nor multiply them.</summary>
    private readonly ElectionRuntime _runtime = ElectionRuntime.Of(time: null);

    private readonly CancellationTokenSource _disposed = new();
    private readonly HashSet<string> _refused = [];

    /// <summary>The lists that this host has joined, with its last report in each.</summary>
    private readonly ConcurrentDictionary<HostedElection, ReplicaReport?> _joined = [];

    private long _requestedAt;
    private bool _hasReported;
    private int _isStarted;

    public LocalReplica Replica { get; } = new(services);

    /// <summary>Whether this host serves a dashboard, and so creates the lists. Set it before the start.</summary>
    public bool HasDashboard { get; set; }

    /// <summary>The first call starts the reports, which last until the host stops.</summary>
    public void Start()
    {
        if (DocumentTool.IsRunning) return;
        if (Interlocked.Exchange(ref _isStarted, 1) == 1 || services.GetService<IHostApplicationLifetime>() is not { } lifetime) return;
        Task reports = _runtime.Run(() => RunAsync(lifetime.ApplicationStopping));

        // The entry is removed while the works drain. After this callback, the host disposes of the backend.
        lifetime.ApplicationStopped.Register(() =>
        {
            if (!_joined.IsEmpty) Task.WaitAny([reports], LeaveTimeout);
        });
    }

    public void Dispose() => _disposed.Cancel();

    private async Task RunAsync(CancellationToken stopping)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, _disposed.Token);
        TimeSpan pause = HasDashboard ? TimeSpan.Zero : FirstPause;
        for (int poll = 1; await _runtime.TryDelayAsync(pause, ended.Token); poll++)
        {
            bool retriesRefused = poll % MaxPollsPerSearch == 0;
            bool isSearching = _joined.IsEmpty && (HasDashboard || BitOperations.IsPow2(poll) || retriesRefused);

            // Describing thousands of jobs must not hold up the threads that renew leases.
            await await _runtime.RunBlocking(() => PollAsync(isSearching, retriesRefused, ended.Token));
            pause = Stopwatch.GetElapsedTime(_requestedAt) < ReplicaEntry.ActiveTime ? ReplicaEntry.ActivePoll : ReplicaEntry.IdlePoll;
        }

        foreach (HostedElection owner in _joined.Keys) await TryAsync(owner, LeaveAsync, _disposed.Token);
    }

    private async Task PollAsync(bool isSearching, bool retriesRefused, CancellationToken ended)
    {
        HashSet<HostedElection> polled = [.. Replica.QueriedOwners, .. _joined.Keys];
        foreach (HostedElection owner in Replica.ListOwners.Union(polled))
        {
            // Frequent refusals would fill an audit log.
            if (_refused.Contains(owner.Name) && !HasDashboard && !_hasReported && !retriesRefused) continue;
            bool mayJoin = isSearching && _joined.IsEmpty && (HasDashboard || owner.Registration.Workload is not null);
            if (mayJoin || polled.Contains(owner)) await TryAsync(owner, ReportAsync, ended);
            else if (HasDashboard && isSearching) await TryAsync(owner, CreateAsync, ended);
        }
    }

    private async Task TryAsync(HostedElection owner, Func<HostedElection, CancellationToken, Task> use, CancellationToken ended)
    {
        if (ended.IsCancellationRequested) return;
        using Activity untraced = Untraced.Start();
        using TimeoutScope timeout = _runtime.StartTimeout(RequestTimeout, ended);
        try
        {
            await use(owner, timeout.Token);
        }
        catch (Exception exception)
        {
            if (ended.IsCancellationRequested) return;

            // The election's own requests report an outage, and an application without a dashboard needs no permission.
            bool isRefused = exception is NotSupportedException or LeaderElectionException { IsTransient: false };
            bool warns = isRefused && _refused.Add(owner.Name) && (HasDashboard || _joined.ContainsKey(owner));
            string failure = OneLine.Of(exception.Message);
            owner.Logger.ReplicaNotReported(warns ? LogLevel.Warning : LogLevel.Debug, owner.Name, failure);
            if (isRefused) _joined.TryRemove(owner, out _);
        }
    }

    private static Task CreateAsync(HostedElection owner, CancellationToken cancellationToken) =>
        new ReplicaDocument(owner.Election).UpdateAsync(seen => seen.Version is null ? seen.State : null, cancellationToken);

    private async Task ReportAsync(HostedElection owner, CancellationToken cancellationToken)
    {
        ReplicaReport? written = _joined.GetValueOrDefault(owner), report = null;
        await new ReplicaDocument(owner.Election).UpdateAsync(WithOwnEntry, cancellationToken);
        if (report is null) _joined.TryRemove(owner, out _);
        else _joined[owner] = report;
        _hasReported |= report is not null;

        ReplicaEntry[]? WithOwnEntry(Versioned<ReplicaEntry[]> seen)
        {
            if (seen.Version is null && !HasDashboard) return null;
            _joined.TryAdd(owner, null);

            DateTimeOffset now = Replica.Now;
            ReplicaEntry? own = seen.State.FirstOrDefault(IsOwn);
            if (own?.TakeOut is { } isTakenOut) Replica.Control!.Set(isTakenOut, "an operator");

            // Only a replica that joins drops entries. With a wrong clock, it would otherwise do so at each response.
            ReplicaEntry[] others = [.. seen.State.Where(entry => own is null ? !entry.IsExpired(now) : !IsOwn(entry))];
            bool othersWantMessages =
                others.Any(entry => entry.Report.WantsMessages && entry.StateAt(now, seen.State.Length) != ReplicaState.Silent);
            report = Replica.Describe(Replica.WantsMessages || othersWantMessages) with
            {
                Declares = owner.Registration.IsApplication ? Replica.DescribeApplication(owner).WithAtMost(ReplicaReport.MaxItems) : null,
            };
            bool isRequested = own is not { RequestedAt: null };
            bool isCurrent = own is { RequestedAt: null, Report.Candidacies: not null } && written?.HasSameState(report) == true;
            if (others.Length >= ReplicaDocument.MaxEntries || isCurrent) return null;
            if (isRequested) _requestedAt = Stopwatch.GetTimestamp();

            // A new replica may replace a crashed one, which then expires even if nobody opens the page.
            if (written is null) others = [.. others.Select(entry => entry.WithRequest(now))];
            return [.. others, new(report, own?.RequestedAt ?? own?.AliveAt ?? now, RequestedAt: null) { JoinedAt = own?.JoinedAt ?? now }];
        }
    }

    private Task LeaveAsync(HostedElection owner, CancellationToken cancellationToken) => new ReplicaDocument(owner.Election)
        .UpdateAsync(seen => seen.State.Any(IsOwn) ? Array.FindAll(seen.State, entry => !IsOwn(entry)) : null, cancellationToken);

    private bool IsOwn(ReplicaEntry entry) => entry.Report.Id == Replica.Id;
}
