using Tenure.Protocols;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Deployments;

/// <summary>The machines of one simulated deployment, with their network and their time.</summary>
internal sealed class Site
{
    private const int MachineCount = 7;

    private static readonly DateTimeOffset Beginning = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TraceHash _trace = new();
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly Connectivity _links = new(MachineCount);
    private readonly TimeSpan[,] _lastArrival = new TimeSpan[MachineCount, MachineCount];
    private readonly TimeSpan[,] _linkChangedAt = new TimeSpan[MachineCount, MachineCount];
    private readonly ulong _seed;
    private readonly TimeSpan _maxDelay;
    private readonly Action<string>? _story;
    private Violation? _violation;

    /// <param name="story">Gets a line for each notable event.</param>
    public Site(ulong seed, Action<string>? story)
    {
        (_seed, _story) = (seed, story);
        Scheduler = new Scheduler(_trace);
        Random = RandomStream.Of(seed, "site");
        _maxDelay = TimeSpan.FromMilliseconds(Random.Pick([1, 5, 30]));
        SnapshotEntries = Random.Pick([20UL, 100_000UL]);
        Machines = [.. Enumerable.Range(0, MachineCount).Select(number => new Machine(this, number))];
        Clusters = new ClusterChecker(this);
        Changes = new ChangeChecker(this);
        Writes = new WriteChecker(this);
    }

    public Scheduler Scheduler { get; }

    public RandomStream Random { get; }

    public ulong SnapshotEntries { get; }

    public Machine[] Machines { get; }

    public ClusterChecker Clusters { get; }

    public ChangeChecker Changes { get; }

    public WriteChecker Writes { get; }

    /// <summary>Called with the name of each situation, so that a fault can strike at that moment.</summary>
    public Action<string>? Reached { get; set; }

    public TimeSpan Now => Scheduler.Now;

    public MonotonicTime Clock => new(Now.Ticks);

    public DateTimeOffset Date => Beginning + Now;

    public bool HasFailed => _violation is not null;

    public IEnumerable<Replica> Replicas => Machines.Select(machine => machine.Replica).OfType<Replica>();

    public TimeSpan Seconds(double min, double max) => Random.Between(TimeSpan.FromSeconds(min), TimeSpan.FromSeconds(max));

    public T[] Shuffled<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => Random.Next())];

    public void Note(string text) => _story?.Invoke($"{Now.TotalSeconds,8:0.000} {text}");

    public void Count(string situation, object? detail = null)
    {
        _counts[situation] = _counts.GetValueOrDefault(situation) + 1;
        if (detail is not null && _story is not null) Note($"{situation}: {detail}");
        Reached?.Invoke(situation);
    }

    public void Report(string checker, string text) => _violation ??= new Violation(checker, $"at {Now.TotalSeconds:0.000} s, {text}");

    public void Run(TimeSpan duration)
    {
        TimeSpan end = Now + duration;
        while (!HasFailed && Scheduler.RunNext(end))
        {
            // The events do all the work.
        }
    }

    /// <summary>Returns false if the time is over first.</summary>
    public bool RunUntil(Func<bool> isReached, TimeSpan timeout)
    {
        TimeSpan end = Now + timeout;
        while (!HasFailed && Now < end && !isReached()) Run(TimeSpan.FromMilliseconds(100));
        return isReached();
    }

    /// <summary>The machine that has this address, or had it last. Its port refuses connections while no replica listens.</summary>
    public Machine? MachineAt(string address)
    {
        Machine? found = null;
        foreach (Machine machine in Machines)
            if (machine.Address == address && (found is null || machine.Replica is not null)) found = machine;
        return found;
    }

    /// <summary>Messages between two machines keep their order, as on a connection. A cut link loses them.</summary>
    public void Send(Machine from, Machine to, Action arrived)
    {
        if (_links.IsCut(from.Number, to.Number) || to.IsOff) return;
        ref TimeSpan last = ref _lastArrival[from.Number, to.Number];
        last = new TimeSpan(Math.Max(last.Ticks, (Now + Random.Between(_maxDelay / 10, _maxDelay)).Ticks));
        Scheduler.At(last, arrived);
    }

    public void SetCut(Machine from, Machine to, bool isCut)
    {
        if (isCut) _links.Cut(from.Number, to.Number);
        else _links.Heal(from.Number, to.Number);
        _linkChangedAt[from.Number, to.Number] = Now;
    }

    /// <summary>Cuts or heals all links between these machines and the others.</summary>
    public void Separate(Machine[] side, bool isCut)
    {
        foreach (Machine inside in side)
        {
            foreach (Machine outside in Machines.Except(side))
            {
                SetCut(inside, outside, isCut);
                SetCut(outside, inside, isCut);
            }
        }
    }

    /// <summary>Whether both replicas have run, and could reach each other, for all this time.</summary>
    public bool HaveContact(Replica one, Replica other, TimeSpan duration) =>
        one.HasRunFor(duration) && other.HasRunFor(duration)
        && HasBeen(isCut: false, one.Machine, other.Machine, duration) && HasBeen(isCut: false, other.Machine, one.Machine, duration);

    public bool AreSeparated(Machine one, Machine other, TimeSpan duration) =>
        HasBeen(isCut: true, one, other, duration) || HasBeen(isCut: true, other, one, duration);

    public SimulationResult Result() => new()
    {
        Seed = _seed,
        TraceHash = _trace.Value,
        Violation = _violation,
        Undecided = 0,
        SimulatedTime = Now,
        Faults = new Dictionary<string, int>(),
        Coverage = _counts,
        Events = Scheduler.Happened,
    };

    private bool HasBeen(bool isCut, Machine from, Machine to, TimeSpan duration) =>
        _links.IsCut(from.Number, to.Number) == isCut && Now >= _linkChangedAt[from.Number, to.Number] + duration;
}
