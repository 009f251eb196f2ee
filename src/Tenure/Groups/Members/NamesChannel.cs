using Tenure.Protocols;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Connects a <see cref="MemberCore"/> with the second record of a group of names. Only the member's loop calls it.</summary>
/// <remarks>
/// A transient failure that lasts while other requests succeed counts as a refusal. A permission that was withdrawn on Kubernetes
/// is one, and names would wait for ever.
/// </remarks>
internal sealed class NamesChannel : IDisposable
{
    /// <summary>Since the last successful write. A read retries by itself, so an outage adds only one.</summary>
    private const int MaxFailures = 5;

    private readonly GroupRunner _runner;
    private readonly MemberCore _core;
    private readonly RecordChannel<NamesState> _record;
    private Exception? _refusal;
    private int _failures;
    private MonotonicTime _sentAt = MonotonicTime.Never;

    /// <summary>The group's version when the present request began.</summary>
    private long _sentAfter;

    public NamesChannel(GroupRunner runner, MemberCore core, Action wake)
    {
        _runner = runner;
        _core = core;
        _failures = runner.IsNamesRecordDown ? MaxFailures : 0;
        _record = new(new NamesDocument(runner.Election, runner.NameJournal.RecordDamaged), runner.Election.Runtime, OnResponse, wake);
    }

    private TimeSpan Lease => _runner.Election.Options.StoredLease;

    private MonotonicTime SilenceEnd => MonotonicTime.Later(_sentAt, _record.LastResponse) + (Membership.MaxSilentLeases * Lease);

    /// <summary>When <see cref="CheckSilence"/> is due.</summary>
    public MonotonicTime NextCheck(MonotonicTime now) => SilenceEnd > now ? SilenceEnd : MonotonicTime.Never;

    /// <summary>Reports the result of the last request.</summary>
    public void Receive(MonotonicTime now)
    {
        NamesState? state = _record.Receive();
        if (Interlocked.Exchange(ref _refusal, null) is { } refusal) Refuse(refusal.Message, now);
        if (state is null) return;
        _runner.IsNamesRecordDown = false;
        PartitionGroup group = _runner.Journal.Group;
        if (group.Names is { } before && before.Refreshes != state.Refreshes) _runner.Names!.Refresh();
        group.Names = state;
        _core.ObserveNames(state, _sentAfter, now);
        if (_core.Names is { HasReported: true, IsInDoubt: false }) _runner.NameJournal.RecordReached();
    }

    /// <summary>Call it only while the seat's lease holds, because a pause of the process also looks like silence.</summary>
    /// <param name="groupResponse">When the service last returned the group's own record.</param>
    /// <param name="now">The time.</param>
    public void CheckSilence(MonotonicTime groupResponse, MonotonicTime now)
    {
        bool serviceResponds = groupResponse + (1.5 * Lease) >= now;
        _runner.IsNamesRecordDown |= now >= SilenceEnd && serviceResponds && !_core.Names!.IsBypassed;
        if (_runner.IsNamesRecordDown) Refuse("its reads keep failing; event 115 has the error", now);
    }

    /// <summary>Begins the request that the core needs next.</summary>
    public void Send(MonotonicTime now, long date)
    {
        if (_core.Names!.IsBypassed) return;
        NamesState? next = _record.CanWrite ? _core.ProposeNames(now, date) : null;
        if (next is not null) _record.Write(next);
        else if (!_record.Follow(readsNow: _core.NeedsNamesRead || _runner.IsNamesRecordDown)) return;
        _sentAfter = _core.State?.Version ?? 0;
        _sentAt = now;
    }

    public void Dispose() => _record.Dispose();

    private void Refuse(string reason, MonotonicTime now)
    {
        _core.Names!.Refused(now);
        _runner.NameJournal.RecordRefused(reason);
    }

    private void OnResponse(Exception? failure)
    {
        _failures = failure is null ? 0 : _failures + 1;
        bool isRefusal = failure is LeaderElectionException { IsTransient: false } || _failures >= MaxFailures;
        if (isRefusal) Volatile.Write(ref _refusal, failure);
        else if (failure is not null) _runner.Journal.RequestFailed(failure);
    }
}
