using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure;

/// <content>The commands of an operator. None of them takes a partition from its owner.</content>
public sealed partial class PartitionGroup
{
    private readonly TaskCompletionSource _resumeRequest = new();

    /// <summary>Completes with the first call of <see cref="ResumeSelf"/>.</summary>
    internal Task ResumeRequest => _resumeRequest.Task;

    /// <summary>
    /// Makes a member give its partitions away and take none, until it is resumed or joins again. It keeps a partition that
    /// no other member can take, and takes one for which no other is in sync. The call returns when the request is stored;
    /// observe the group to see the moves.
    /// </summary>
    /// <exception cref="LeaderElectionException">The member has left, or no other member takes partitions.</exception>
    public Task DrainAsync(GroupMember member, CancellationToken cancellationToken = default) => ChangeAsync(
        (state, draft) =>
        {
            if (Listed(state, member).IsDraining) return;
            if (state.Members.Count(other => !other.IsDraining) == 1) throw Refuse($"'{member}' is the only member that takes partitions");
            draft.SetDraining(member.State.Seat, isDraining: true);
            draft.Log(GroupEventKind.Drained, member.CandidateId, 0);
        },
        cancellationToken);

    /// <summary>Lets a drained member take partitions again.</summary>
    /// <exception cref="LeaderElectionException">The member has left.</exception>
    public Task ResumeAsync(GroupMember member, CancellationToken cancellationToken = default) => ChangeAsync(
        (state, draft) =>
        {
            if (!Listed(state, member).IsDraining) return;
            draft.SetDraining(member.State.Seat, isDraining: false);
            draft.Log(GroupEventKind.Resumed, member.CandidateId, 0);
        },
        cancellationToken);

    /// <summary>
    /// Ends the wait of <see cref="GroupOptions.JoinDrained"/> for this process. Call it when the process is warm,
    /// whether or not it has joined. It returns at once, and the member retries until the change is stored. It has no
    /// effect once the process was resumed, so it does not undo a later <see cref="DrainAsync"/>.
    /// </summary>
    public void ResumeSelf() => _resumeRequest.TrySetResult();

    /// <summary>
    /// Adds numbered partitions. Running members start work for them, and members with the former count may still join. Some
    /// keys move to the new partitions, and no fence separates a key's old partition from its new one.
    /// </summary>
    /// <param name="count">The new number of partitions.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="LeaderElectionException">The group has no numbered partitions, or the count is too low or too high.</exception>
    public Task GrowAsync(int count, CancellationToken cancellationToken = default) => ChangeAsync(
        (state, draft) =>
        {
            GroupLayout layout = state.Layout;
            if (layout.MinCount == layout.MaxCount) throw Refuse($"it has {layout}, and only numbered partitions can grow");
            if (count < layout.Count || count > layout.MaxCount)
                throw Refuse($"it has {layout}, and can only grow, up to {layout.MaxCount}");
            if (count > layout.Count) draft.Grow(count);
        },
        cancellationToken);

    /// <summary>
    /// Makes the tokens of all partitions higher than a number, for fences that know higher tokens than the group does. Work
    /// with a lower token restarts on its owner.
    /// </summary>
    /// <param name="token">The highest token of the group's fences.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task RaiseTokensAsync(long token, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(token);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(token, TokenOffset.Max);
        return ChangeAsync((_, draft) => draft.RaiseAbove(token), cancellationToken);
    }

    /// <summary>
    /// Gives a partition that has no owner, because no member has an in-sync replica, to a member. Its replica becomes the only
    /// one that is in sync. <b>Confirmed data that this replica lacks is lost.</b>
    /// </summary>
    /// <exception cref="LeaderElectionException">The group has no replicas, the partition has an owner, or the member has left.</exception>
    public Task ChooseOwnerAsync(int partition, GroupMember member, CancellationToken cancellationToken = default) => ChangeAsync(
        (state, draft) =>
        {
            MemberState chosen = Listed(state, member);
            if ((uint)partition >= state.InSync.Length) throw Refuse($"it has {state.Layout}, and no partition {partition} with replicas");
            if (state.Owners[partition] == chosen.Seat) return;
            if (state.MemberAt(state.Owners[partition]) is { } owner) throw Refuse($"partition {partition} has an owner, '{owner.Name}'");
            if (state.Members.FirstOrDefault(other => draft.IsInSync(partition, other)) is { } better)
                throw Refuse($"partition {partition} will get an owner by itself, because '{better.Name}' is in sync");
            draft.SetInSync(partition, [chosen.Replica]);
            draft.Assign(partition, chosen.Seat);
            draft.Log(GroupEventKind.OwnerChosen, chosen.Name, 1);
        },
        cancellationToken);

    private MemberState Listed(GroupState state, GroupMember member)
    {
        ArgumentNullException.ThrowIfNull(member);
        return state.MemberAt(member.Seat) is { } listed && listed.Token == member.State.Token
            ? listed
            : throw Refuse($"'{member}' is no longer a member");
    }

    private GroupRefusedException Refuse(string problem) => new(Name, problem);

    /// <summary>
    /// Checks the clock, and returns the one that dates a change of the record. A wrong clock stops no change, but must not move the
    /// record's version, and so the tokens, into the future.
    /// </summary>
    private async Task<TimeProvider> CheckClockAsync(CancellationToken cancellationToken)
    {
        if (_election is not LeaderElection candidate) return _time;
        await candidate.Clock.CheckAsync(cancellationToken);
        return candidate.Clock.Checked(_time);
    }

    private async Task ChangeAsync(Action<GroupState, GroupDraft> change, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        TimeProvider clock = await CheckClockAsync(cancellationToken);
        await _record.UpdateAsync(Next, cancellationToken);

        GroupState? Next(Versioned<GroupState> seen)
        {
            if (seen.Version is null) throw Refuse("no member has joined it at this backend");
            GroupDraft draft = new(seen.State, clock.GetUtcNow().ToUnixTimeMilliseconds());
            change(seen.State, draft);
            return draft.IsChanged ? draft.Build() : null;
        }
    }
}
