using Tenure.Protocols;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Connects a <see cref="MemberCore"/> with the second record of a group of names. Only the member's loop calls it.</summary>
internal sealed class NamesChannel : IDisposable
{
    private readonly GroupRunner _runner;
    private readonly MemberCore _core;
    private readonly RecordChannel<NamesState> _record;
    private Exception? _refusal;

    /// <summary>The group's version when the present request began.</summary>
    private long _sentAfter;

    public NamesChannel(GroupRunner runner, MemberCore core, Action wake)
    {
        _runner = runner;
        _core = core;
        _record = new(new NamesDocument(runner.Election, runner.NameJournal.RecordDamaged), runner.Election.Runtime, OnResponse, wake);
    }

    /// <summary>Reports the result of the last request.</summary>
    public void Receive(MonotonicTime now)
    {
        NamesState? state = _record.Receive();
        if (Interlocked.Exchange(ref _refusal, null) is { } refusal)
        {
            _core.Names!.Refused(now);
            _runner.NameJournal.RecordRefused(refusal);
        }

        if (state is null) return;
        PartitionGroup group = _runner.Journal.Group;
        if (group.Names is { } before && before.Refreshes != state.Refreshes) _runner.Names!.Refresh();
        group.Names = state;
        _core.ObserveNames(state, _sentAfter, now);
        if (_core.Names is { HasReported: true, IsInDoubt: false }) _runner.NameJournal.RecordReached();
    }

    /// <summary>Begins the request that the core needs next.</summary>
    public void Send(MonotonicTime now, long date)
    {
        if (_core.Names!.IsBypassed) return;
        NamesState? next = _record.CanWrite ? _core.ProposeNames(now, date) : null;
        if (next is not null) _record.Write(next);
        if (next is not null || _record.Follow(readsNow: _core.NeedsNamesRead)) _sentAfter = _core.State?.Version ?? 0;
    }

    public void Dispose() => _record.Dispose();

    private void OnResponse(Exception? failure)
    {
        if (failure is LeaderElectionException { IsTransient: false }) Volatile.Write(ref _refusal, failure);
        else if (failure is not null) _runner.Journal.RequestFailed(failure);
    }
}
