namespace Tenure;

/// <summary>
/// The machine's clock, except while a server's clock contradicts it. Each server's last response is carried forward by the
/// monotonic clock. So the very read that would return a date after a jump detects that jump, without a request.
/// </summary>
internal sealed class CheckedTime(TimeProvider machine) : TimeProvider
{
    /// <summary>Beyond this difference, one of two clocks is wrong. Kerberos has the same bound.</summary>
    public static readonly TimeSpan MaxDifference = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Reading> _servers = [];

    /// <summary>The last date on which all clocks agreed.</summary>
    private Reading? _agreed;

    public override long TimestampFrequency => machine.TimestampFrequency;

    /// <summary>Whether this candidate's clock is compared with the servers'. A test's or the simulator's clock is never checked.</summary>
    public static bool AppliesTo(ElectionContext context) => context.Options.CheckClock && context.Runtime.Time == MachineTime.Instance;

    public override long GetTimestamp() => machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);

    /// <summary>
    /// While the clocks disagree, either may be the wrong one, so the date continues from their last agreement. Without one, it
    /// is the earlier of the two, because tokens and versions never come back from the future.
    /// </summary>
    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            if (Compare() is not { } found) return machine.GetUtcNow();
            if (!found.IsWrong) return found.MachineTime;
            if (_agreed is { } agreed) return agreed.Time + machine.GetElapsedTime(agreed.Received);
            return found.IsAhead ? found.ServerTime : found.MachineTime;
        }
    }

    /// <summary>The latest date that any of the clocks may show. Only what lies beyond it is certainly in the future.</summary>
    public DateTimeOffset GetLatest()
    {
        lock (_gate) return _servers.Values.Select(server => server.Time + machine.GetElapsedTime(server.Sent)).Append(GetUtcNow()).Max();
    }

    /// <summary>Reads a server's clock. If that fails, its last response still counts.</summary>
    /// <param name="server">Its name in messages.</param>
    /// <param name="probe">Reads it.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public async Task<ServerStatus?> MeasureAsync(string server, IServerProbe probe, CancellationToken cancellationToken)
    {
        long sent = machine.GetTimestamp();
        if (await probe.ReadServerAsync(cancellationToken) is not { } status) return null;
        lock (_gate) _servers[server] = new Reading(status.Time, sent, machine.GetTimestamp());
        return status;
    }

    /// <summary>Returns the largest difference at this moment; null if no server has reported its time.</summary>
    public ClockDifference? Compare()
    {
        lock (_gate)
        {
            if (_servers.Count == 0) return null;
            long before = machine.GetTimestamp();
            Reading own = new(machine.GetUtcNow(), before, machine.GetTimestamp());

            // Each read of the date comes here, so this allocates nothing.
            ClockDifference? largest = null;
            foreach ((string name, Reading server) in _servers)
            {
                ClockDifference difference = Subtract(own, name, server);
                if (largest is null || difference.AtLeast > largest.Value.AtLeast) largest = difference;
            }

            if (largest is { IsWrong: false }) _agreed = own;
            return largest;
        }
    }

    /// <summary>Cristian's algorithm (1989): a slow response or a pause widens the uncertainty, and never proves a difference.</summary>
    private ClockDifference Subtract(Reading own, string name, Reading server)
    {
        DateTimeOffset earliest = server.Time + machine.GetElapsedTime(server.Received, own.Sent);
        DateTimeOffset latest = server.Time + machine.GetElapsedTime(server.Sent, own.Received);
        TimeSpan uncertainty = (latest - earliest) / 2;
        return new ClockDifference(name, own.Time, earliest + uncertainty, uncertainty);
    }

    /// <summary>A clock has shown this time at some moment between two timestamps.</summary>
    private readonly record struct Reading(DateTimeOffset Time, long Sent, long Received);
}
