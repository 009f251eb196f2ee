using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

/// <summary>Members around one record, without latency. It fails a test as soon as work runs twice or a token does not rise.</summary>
internal sealed class SteppedGroup(GroupLayout layout)
{
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<WorkKey, long> _tokens = [];
    private long _seatTokens;

    public List<SteppedMember> Members { get; } = [];

    public GroupState State { get; private set; } = GroupState.Empty;

    public NamesState NamesRecord { get; private set; } = NamesState.Empty;

    public MonotonicTime Now { get; private set; }

    public string[] Names { get; set; } = [];

    /// <summary>The names whose cancelled work runs until the test ends it.</summary>
    public HashSet<string?> Stuck { get; } = [];

    /// <summary>Whether fences are raised only when the test reports it.</summary>
    public bool HasSlowFences { get; set; }

    /// <summary>Applies to the members that join from now on.</summary>
    public int? StartsPerSecond { get; set; }

    public int NamesWrites { get; private set; }

    public int Writes { get; private set; }

    public int Starts { get; private set; }

    public int[] Loads => [.. Members.Select(member => member.Running.Count)];

    private long Date => Now.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Returns a group in which all partitions run.</summary>
    public static SteppedGroup Of(int members, int count, GroupKind kind = GroupKind.Partitions, string[]? names = null)
    {
        SteppedGroup group = new(new(kind, count)) { Names = names ?? [] };
        for (int i = 0; i < members; i++) group.Join();
        group.Advance(SettleTime * 2);
        return group;
    }

    public SteppedMember? RunnerOf(string name) => Members.Find(member => member.Running.ContainsKey(KeyOf(name)));

    public static WorkKey KeyOf(string name) => new(GroupLayout.Names.PartitionOf(name), name);

    /// <param name="replica">The identity of its data.</param>
    /// <param name="own">Its layout, if that is not the group's.</param>
    /// <param name="names">Its list, if that is not <see cref="Names"/>.</param>
    /// <param name="isForbidden">Whether the service refuses it the second record.</param>
    /// <param name="former">An earlier membership of the same process.</param>
    public SteppedMember Join(
        Guid? replica = null, GroupLayout? own = null, string[]? names = null, bool isForbidden = false, SteppedMember? former = null)
    {
        byte seat = (byte)Enumerable.Range(0, GroupLayout.MaxMembers).First(number => State.MemberAt(number) is null);
        MemberState self = new(seat, ++_seatTokens, "same name", replica ?? new Guid((int)_seatTokens, 0, 0, new byte[8]));
        MemberSettings settings = new(own ?? layout, SettleTime, TimeSpan.FromSeconds(5))
        {
            FormerIds = former is null ? [] : [former.Core.Self.Id],
            NamesInterval = TimeSpan.FromSeconds(10),
            MissingAfter = TimeSpan.FromSeconds(10),
            SetAsideTime = TimeSpan.FromMinutes(5),
            StartsPerSecond = StartsPerSecond,
            MaxMoveTime = TimeSpan.FromSeconds(layout.Kind == GroupKind.Names ? 3 : 0),
        };
        SteppedMember member = new(new MemberCore(settings, self)) { IsForbidden = isForbidden };
        if (layout.Kind == GroupKind.Names) member.Core.SetNames(names ?? Names, Now);
        member.Core.Observe(State, Now);
        Members.Add(member);
        Run();
        return member;
    }

    public void Leave(SteppedMember member)
    {
        member.Core.Leave(Now);
        Run();
        Advance(TimeSpan.FromSeconds(1));
    }

    /// <summary>The member's lease expires, and the oldest other member wins its seat.</summary>
    public void Crash(SteppedMember member)
    {
        Members.Remove(member);
        if (Members.Count > 0) Members[0].WonSeats.Add(member.Core.Self.Seat);
        Run();
        if (Members.Count > 0) Members[0].WonSeats.Clear();
    }

    public void End(SteppedMember member, WorkKey key, WorkResult result = WorkResult.Returned)
    {
        member.Running.Remove(key).ShouldBeTrue();
        member.Core.Ended(key, result, Now);
        Run();
    }

    public void SetNames(params string[] names)
    {
        Names = names;
        Members.ForEach(member => member.Core.SetNames(names, Now));
        Run();
    }

    /// <summary>An operator's write.</summary>
    public void Change(Action<GroupDraft> change)
    {
        GroupDraft draft = new(State, date: 0);
        change(draft);
        Store(draft.Build());
        Run();
    }

    /// <summary>Passes the state through its stored format, which checks that it is valid.</summary>
    public void Store(GroupState state)
    {
        State = GroupFormat.Read(GroupFormat.Write(state), out string problem).ShouldNotBeNull(problem);
        Writes++;
        Members.ForEach(member => member.Core.Observe(State, Now));
    }

    public void Store(NamesState state)
    {
        NamesRecord = NamesFormat.Read(NamesFormat.Write(state)).ShouldNotBeNull();
        NamesWrites++;
    }

    public void Advance(TimeSpan time)
    {
        MonotonicTime end = Now + time;
        while (Now < end)
        {
            Now = Members.Select(member => member.Core.NextDeadline).Append(end).Min();
            Run();
        }
    }

    /// <summary>Steps all members until none has anything left to do.</summary>
    public void Run()
    {
        for (int round = 0; Array.FindAll([.. Members], Step).Length > 0; round++) round.ShouldBeLessThan(1000);
    }

    private bool Step(SteppedMember member)
    {
        if (member.Core.End is not null) return Members.Remove(member);
        List<WorkEffect> effects = [];
        member.Core.Step(Now, effects);
        foreach (WorkEffect effect in effects)
        {
            if (effect is StartPartition start) Start(member, start);
            else if (!member.IsSlowToStop && !Stuck.Contains(effect.Key.Name) && member.Running.Remove(effect.Key))
                member.Core.Ended(effect.Key, WorkResult.Returned, Now);
        }

        if (member.Followers is { } followers) member.HasStoredFollowers = member.Core.RequestFollowers(0, followers);
        if (member.Core.Names is not null) member.Core.CheckNames(Now, Date);
        if (member.Core.Propose(Now, date: 0, member.WonSeats) is not { } next) return StepNames(member) || effects.Count > 0;
        Store(next);
        return true;
    }

    /// <summary>Makes one request for the second record, and returns whether there was a reason for one.</summary>
    private bool StepNames(SteppedMember member)
    {
        if (member.Core.Names is not { IsBypassed: false } view) return false;
        if (member.IsForbidden)
        {
            view.Refused(Now);
            return true;
        }

        bool isCurrent = ReferenceEquals(view.State, NamesRecord);
        NamesState? next = member.Core.ProposeNames(Now, Date);
        if (next is null && !member.Core.NeedsNamesRead && (isCurrent || member.MissesNotifications)) return false;
        if (next is not null && isCurrent) Store(next);
        member.Core.ObserveNames(NamesRecord, State.Version, Now);
        return true;
    }

    private void Start(SteppedMember member, StartPartition start)
    {
        if (Members.Exists(other => other.Running.ContainsKey(start.Key))) Assert.Fail($"{start.Key} runs twice");
        if (start.Token <= _tokens.GetValueOrDefault(start.Key)) Assert.Fail($"The token of {start.Key} has not risen");
        member.Running[start.Key] = _tokens[start.Key] = start.Token;
        if (!HasSlowFences) member.Core.Progressed(start.Key, WorkProgress.Started);
        Starts++;
    }
}

internal sealed class SteppedMember(MemberCore core)
{
    public MemberCore Core => core;

    public Dictionary<WorkKey, long> Running { get; } = [];

    public List<byte> WonSeats { get; } = [];

    /// <summary>Whether cancelled work runs until the test ends it.</summary>
    public bool IsSlowToStop { get; set; }

    /// <summary>The followers that the work of partition 0 asks for.</summary>
    public Guid[]? Followers { get; set; }

    public bool IsForbidden { get; set; }

    /// <summary>Whether it reads the second record only when it has a reason of its own.</summary>
    public bool MissesNotifications { get; set; }

    public bool HasStoredFollowers { get; set; }

    public Guid Replica => core.Self.Replica;
}
