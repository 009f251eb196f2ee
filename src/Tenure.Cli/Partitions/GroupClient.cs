using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure.Cli.Partitions;

/// <summary>
/// Reads and changes a group for <c>tenure partitions</c>. Each change returns what it has done, as a sentence for the user.
/// </summary>
/// <param name="place">Where the group is, for messages.</param>
/// <param name="seat">Chooses among members with the same name; null if the user has named no seat.</param>
internal sealed class GroupClient(LeaderElection election, string place, int? seat)
{
    /// <summary>How long a drain waits for the members to read their lists again.</summary>
    private static readonly TimeSpan RefreshTime = TimeSpan.FromSeconds(5);

    /// <summary>How often a drain looks for work that does not end.</summary>
    private static readonly TimeSpan NoticeInterval = TimeSpan.FromSeconds(2);

    public PartitionGroup Group { get; } = new(election);

    public string Missing => $"there is no group '{Name}' {place}";

    private string Name => election.Name;

    /// <exception cref="CommandFailedException">There is no such group.</exception>
    public async Task<GroupView> ReadAsync(CancellationToken cancellationToken) =>
        await Group.GetAsync(cancellationToken) is { Version: > 0 } group ? await ViewAsync(group, cancellationToken) : throw NoGroup();

    /// <summary>Also reads the seats, because the record still lists the members after all of them have crashed.</summary>
    public async Task<GroupView> ViewAsync(GroupSnapshot group, CancellationToken cancellationToken)
    {
        Func<MemberState, bool> hasLease = await Group.Status.ReadLeasesAsync(group.State, cancellationToken);
        return new(Name, group, [.. group.Members.Where(member => !hasLease(member.State))]);
    }

    /// <summary>The names can be megabytes, so they are read only to be shown.</summary>
    public async Task<GroupView> AddNamesAsync(GroupView view, CancellationToken cancellationToken) =>
        view.Group.State.Layout == GroupLayout.Names
            ? view.WithNames(await Group.Status.ReadPagesAsync(view.Group.State, cancellationToken))
            : view;

    public async Task<string> ReleaseAsync(string name, CancellationToken cancellationToken)
    {
        GroupView view = await ReadAsync(cancellationToken);
        try
        {
            // The status lags behind, so only the group can refuse.
            await Group.ReleaseAsync(name, cancellationToken);
            return $"'{name}' is released, and starts again";
        }
        catch (GroupRefusedException refusal)
        {
            NameTableView? names = (await AddNamesAsync(view, cancellationToken)).Names;
            if (names is null || names.Find(name) is not null) throw;
            throw new UsageException($"{refusal.Message}, and {names.DescribeMissing(name)}");
        }
    }

    public async Task<string> RefreshAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        await Group.RefreshNamesAsync(cancellationToken);
        return $"the members of '{Name}' were requested to read their lists of names now";
    }

    /// <summary>Returns when the member owns nothing.</summary>
    /// <exception cref="CommandFailedException">The member keeps partitions.</exception>
    public async Task<string> DrainAsync(string name, CancellationToken cancellationToken)
    {
        GroupView view = await ReadAsync(cancellationToken);
        GroupMember member = Find(view.Group, name);
        if (!view.HasRunningMember) throw new CommandFailedException($"no member of '{Name}' runs, so no partition can move");
        await Group.DrainAsync(member, cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task notices = view.Group.State.Layout == GroupLayout.Names ? ReportStoppingAsync(member, over.Token) : Task.CompletedTask;
        try
        {
            return await WaitUntilDrainedAsync(member, cancellationToken);
        }
        finally
        {
            await over.CancelAsync();
            await notices.SuppressThrowing();
        }
    }

    public async Task<string> ResumeAsync(string name, CancellationToken cancellationToken)
    {
        GroupMember member = Find((await ReadAsync(cancellationToken)).Group, name);
        await Group.ResumeAsync(member, cancellationToken);
        return member.IsDraining ? $"'{member}' takes partitions again, after the settle time" : $"'{member}' was not drained";
    }

    public async Task<string> GrowAsync(int count, CancellationToken cancellationToken)
    {
        int before = (await ReadAsync(cancellationToken)).Group.PartitionCount;
        await Group.GrowAsync(count, cancellationToken);
        return count == before
            ? $"'{Name}' already has {GroupView.Count(count)}"
            : $"'{Name}' has grown from {before} to {count} partitions; members with the former count may still join";
    }

    public async Task<string> RaiseAboveAsync(long token, CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        await Group.RaiseTokensAsync(token, cancellationToken);
        return $"the tokens of '{Name}' are above {token} now; work with a lower token restarts";
    }

    public async Task<string> ChooseAsync(int partition, string name, CancellationToken cancellationToken)
    {
        GroupSnapshot before = (await ReadAsync(cancellationToken)).Group;
        GroupMember member = Find(before, name);
        await Group.ChooseOwnerAsync(partition, member, cancellationToken);
        return member.Equals(before.OwnerOf(partition))
            ? $"'{member}' already owns partition {partition}"
            : $"'{member}' owns partition {partition} now, as its only in-sync replica; confirmed data that it lacks is lost";
    }

    /// <summary>It does not parse the record first, because that may be damaged.</summary>
    public async Task<string> ResetAsync(CancellationToken cancellationToken)
    {
        if (await election.OpenRecord(GroupFormat.Key).ReadAsync(cancellationToken) is null) throw NoGroup();
        await GroupReset.RunAsync(election, cancellationToken);
        return $"'{Name}' is reset; the next member chooses the number of partitions";
    }

    private async Task<string> WaitUntilDrainedAsync(GroupMember member, CancellationToken cancellationToken)
    {
        await foreach (GroupSnapshot group in Group.ObserveAsync(cancellationToken))
        {
            if (group.Members.FirstOrDefault(member.Equals) is not { } listed) break;
            if (!listed.IsDraining) throw new CommandFailedException($"'{member}' was resumed before it was drained");
            int[] owned = new GroupView(Name, group, []).PartitionsOf(member);
            if (owned is []) return $"'{member}' is drained, and takes no partition until it is resumed or joins again";
            if (!CanAnyMove(group.State, owned))
                throw new CommandFailedException(
                    $"'{member}' keeps {GroupView.Count(owned.Length)} that no other member can take now: {GroupView.Ranges(owned)}; "
                    + "it goes on draining until you use --resume");
            if (await KeepsNamesAsync(group.State, owned, cancellationToken))
                throw new CommandFailedException(
                    $"'{member}' keeps names that no other member lists, which `tenure partitions {Name} --all` shows; "
                    + "it goes on draining until you use --resume");
        }

        return $"'{member}' has left '{Name}'";
    }

    /// <summary>Names each work that two reads in a row show as stopping, up to a screenful.</summary>
    private async Task ReportStoppingAsync(GroupMember member, CancellationToken over)
    {
        HashSet<string> reported = [];
        string[] before = [];
        while (reported.Count < NameTableView.MaxRows)
        {
            await election.Runtime.DelayAsync(NoticeInterval, over);
            Task<NamesSnapshot> read = Group.GetNamesAsync(over);
            // A drain must also work while the status cannot be read.
            await read.SuppressThrowing();
            if (!read.IsCompletedSuccessfully) continue;
            string[] stopping = [.. (await read).Names
                .Where(name => name.State == NameState.Stopping && member.Equals(name.Owner))
                .Select(name => name.Name)];
            foreach (string name in stopping.Intersect(before).Where(reported.Add).Take(NameTableView.MaxRows))
            {
                string notice = $"the work of '{name}' was cancelled, and has not ended on '{member}'";
                Console.Error.WriteLine($"tenure: waiting: {OneLine.Of(notice)}");
            }

            before = stopping;
        }
    }

    /// <summary>Whether the lists prevent all moves, also after a refresh: one of them may only be older.</summary>
    private async Task<bool> KeepsNamesAsync(GroupState state, int[] owned, CancellationToken cancellationToken)
    {
        try
        {
            if (state.Layout != GroupLayout.Names || await ListsAllowMoveAsync()) return false;
            await Group.RefreshNamesAsync(cancellationToken);
            await election.Runtime.DelayAsync(RefreshTime, cancellationToken);
            return !await ListsAllowMoveAsync() && IsUnchanged((await Group.GetAsync(cancellationToken)).State);
        }
        catch (LeaderElectionException)
        {
            // A drain must also work without access to the second record.
            return false;
        }

        bool IsUnchanged(GroupState next) =>
            next.Members.SequenceEqual(state.Members) && owned.All(each => next.Owners[each] == state.Owners[each]);

        async Task<bool> ListsAllowMoveAsync()
        {
            NamesState names = (await new NamesDocument(election).ReadAsync(cancellationToken)).State;
            return CanAnyMove(state, owned, ListCoverage.Of([.. names.ReportsOf(state)], state));
        }
    }

    /// <summary>Whether a move is planned for one of the partitions, or will be by the next write.</summary>
    private static bool CanAnyMove(GroupState state, int[] partitions, ListCoverage? lists = null)
    {
        GroupDraft draft = new(state, date: 0);
        new Placement(draft, weights: null, lists).Evacuate();
        return partitions.Any(partition => draft.Successors[partition] != GroupState.Nobody);
    }

    private UsageException NoGroup() => new($"{Missing}: check the name and the backend; a group exists when a member has joined it");

    /// <summary>The name of a member with an address ends with that address, which the user may omit.</summary>
    private static bool HasName(GroupMember member, string name) =>
        member.CandidateId == name || member.CandidateId == CandidateAddress.Join(name, member.Address);

    private GroupMember Find(GroupSnapshot group, string name) => group.Members
        .Where(member => HasName(member, name) && (seat ?? member.Seat) == member.Seat)
        .ToArray() switch
    {
        [var only] => only,
        [] => throw new UsageException(
            $"'{Name}' has no member '{name}'{(seat is null ? "" : $" on seat {seat}")}; `tenure partitions {Name}` lists the members"),
        var several => throw new UsageException(
            $"{several.Length} members of '{Name}' have the name '{name}'; "
            + $"add --seat with one of {string.Join(", ", several.Select(member => member.Seat).Order())}"),
    };
}
