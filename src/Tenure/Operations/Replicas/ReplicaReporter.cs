using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Replicas;

/// <summary>
/// Keeps a host's entry in the <see cref="ReplicaDocument"/> of each of its applications, or else in that of one election, if there is a
/// dashboard. It writes only after a change or a request. Its failures reach neither a work nor the health check.
/// </summary>
internal sealed class ReplicaReporter(IServiceProvider services) : IDisposable
{
    /// <summary>A dashboard usually comes with a deployment, so the search for its list soon becomes rare.</summary>
    private static readonly TimeSpan MinSearchPause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxSearchPause = TimeSpan.FromMinutes(10);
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
        TimeSpan pause = HasDashboard ? TimeSpan.Zero : MinSearchPause;
        while (await _runtime.TryDelayAsync(pause, ended.Token))
        {
            // Describing thousands of jobs must not hold up the threads that renew leases.
            await await _runtime.RunBlocking(() => PollAsync(ended.Token));
            if (_joined.IsEmpty) pause = (pause + pause + MinSearchPause).AtMost(MaxSearchPause);
            else pause = Stopwatch.GetElapsedTime(_requestedAt) < ReplicaEntry.ActiveTime ? ReplicaEntry.ActivePoll : ReplicaEntry.IdlePoll;
        }

        foreach (HostedElection owner in _joined.Keys) await TryAsync(owner, LeaveAsync, _disposed.Token);
    }

    private async Task PollAsync(CancellationToken ended)
    {
        // A host without work has nothing to report.
        if (!HasDashboard && Replica.Hosted.All(hosted => hosted.Registration.Workload is null)) return;
        bool isSearching = _joined.IsEmpty;
        foreach (HostedElection owner in Replica.ListOwners)
        {
            // Repeated refusals would fill an audit log.
            bool isRefused = _refused.Contains(owner.Name) && !_hasReported;
            if (!HasDashboard && (isRefused || owner.Registration is { Workload: null, IsApplication: false })) continue;
            bool reports = _joined.IsEmpty || _joined.ContainsKey(owner) || owner.Registration.IsApplication;
            if (reports) await TryAsync(owner, ReportAsync, ended);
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
            // Only a replica that joins drops entries. With a wrong clock, it would otherwise do so at each response.
            ReplicaEntry[] others = [.. seen.State.Where(entry => own is null ? !entry.IsExpired(now) : !IsOwn(entry))];
            bool othersWantMessages =
                others.Any(entry => entry.Report.WantsMessages && entry.StateAt(now, seen.State.Length) != ReplicaState.Silent);
            report = Replica.Describe(Replica.WantsMessages || othersWantMessages) with
            {
                Declares = owner.Registration.IsApplication ? Replica.DescribeApplication(owner).WithAtMost(ReplicaReport.MaxItems) : null,
            };
            bool isRequested = own is not { RequestedAt: null };
            if (others.Length >= ReplicaDocument.MaxEntries || (!isRequested && written?.HasSameState(report) == true)) return null;
            if (isRequested) _requestedAt = Stopwatch.GetTimestamp();

            // A new replica may replace a crashed one, which then expires even if nobody opens the page.
            if (written is null) others = [.. others.Select(entry => entry.WithRequest(now))];
            return [.. others, new(report, own?.RequestedAt ?? own?.AliveAt ?? now, RequestedAt: null)];
        }
    }

    private Task LeaveAsync(HostedElection owner, CancellationToken cancellationToken) => new ReplicaDocument(owner.Election)
        .UpdateAsync(seen => seen.State.Any(IsOwn) ? Array.FindAll(seen.State, entry => !IsOwn(entry)) : null, cancellationToken);

    private bool IsOwn(ReplicaEntry entry) => entry.Report.Id == Replica.Id;
}
