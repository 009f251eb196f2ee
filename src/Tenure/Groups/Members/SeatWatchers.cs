using Tenure.Protocols;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>
/// Campaigns for the seats of the next members of the list. A victory proves that the seat's member has lost its lease, and gives
/// the right to remove it. Only the member's loop calls this class.
/// </summary>
/// <param name="election">The candidate with the group's name.</param>
/// <param name="wake">Called after each victory.</param>
internal sealed class SeatWatchers(LeaderElection election, bool awaitsDeposed, Action wake) : IAsyncDisposable
{
    private const int Neighbours = 2;

    /// <summary>
    /// After two victories in a row, many members may be dead. Where a lease expires by the candidate's own clock, two seats at
    /// a time would take a lease for each pair.
    /// </summary>
    private const int SweepWidth = 32;

    private readonly Dictionary<(byte Seat, long Token), Watcher> _watchers = [];
    private readonly List<Task> _ending = [];
    private MonotonicTime _lastVictory = MonotonicTime.LongAgo;

    /// <summary>When this member goes back to its two neighbours.</summary>
    public MonotonicTime SweepEnd { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts and ends campaigns so that they match the list, and returns the seats that this process leads now.</summary>
    /// <param name="state">The last state of the record.</param>
    /// <param name="self">This member's entry; null if it has none.</param>
    /// <param name="now">The time.</param>
    public byte[] Follow(GroupState state, MemberState? self, MonotonicTime now)
    {
        if (now >= SweepEnd) SweepEnd = MonotonicTime.Never;
        foreach (Watcher winner in Winners().Where(watcher => !watcher.IsCounted && state.MemberAt(watcher.Seat) is { IsDraining: false }))
        {
            TimeSpan window = 3 * election.Options.LeaseDuration;
            if (_lastVictory > now - window) SweepEnd = now + window;
            (winner.IsCounted, _lastVictory) = (true, now);
        }

        int index = self is null ? -1 : state.Members.IndexOf(self);
        IEnumerable<MemberState> next = index < 0 ? [] : state.Members.Skip(index + 1).Concat(state.Members.Take(index));
        Watch([.. next.Take(SweepEnd == MonotonicTime.Never ? Neighbours : SweepWidth).Select(member => (member.Seat, member.Token))]);
        return [.. Winners().Select(watcher => watcher.Seat)];
    }

    public async ValueTask DisposeAsync()
    {
        Watch([]);
        await Task.WhenAll(_ending);
    }

    private IEnumerable<Watcher> Winners() => _watchers.Values.Where(watcher => watcher.Victory?.Remaining > TimeSpan.Zero);

    private void Watch((byte Seat, long Token)[] wanted)
    {
        _ending.RemoveAll(task => task.IsCompleted);
        foreach ((byte, long) key in _watchers.Keys.Except(wanted).ToArray())
        {
            _watchers.Remove(key, out Watcher? watcher);
            _ = election.Runtime.CancelWorkAsync(watcher!.Over);
            _ending.Add(watcher.Task);
        }

        foreach ((byte Seat, long Token) key in wanted.Where(key => !_watchers.ContainsKey(key)))
        {
            Watcher watcher = _watchers[key] = new Watcher(key.Seat);
            watcher.Task = election.Runtime.Run(() => CampaignAsync(watcher));
        }
    }

    private async Task CampaignAsync(Watcher watcher)
    {
        CancellationToken over = watcher.Over.Token;
        for (Backoff backoff = new(election.Options.RetryDelay, election.Runtime); !over.IsCancellationRequested;)
        {
            try
            {
                LeaderElection candidate = election.OpenSeat(watcher.Seat, isOwn: false);
                await using Seat seat = await Seat.WinAsync(candidate, watcher.Seat, awaitsDeposed, over);
                watcher.Victory = seat.Leadership;
                wake();
                using var either = CancellationTokenSource.CreateLinkedTokenSource(over, seat.Leadership.Lost);
                // If this member cannot write the removal, the seat's other watcher must get its turn.
                await election.Runtime.DelayAsync(election.Options.LeaseDuration, either.Token);
            }
            catch (Exception)
            {
                // The campaign has logged its failure. Or the victory is over, and the member may still be listed.
                await backoff.PauseAsync(over).SuppressThrowing();
            }
        }
    }

    private sealed class Watcher(byte seat)
    {
        private volatile Leadership? _victory;

        public byte Seat => seat;

        public CancellationTokenSource Over { get; } = new();

        public Task Task { get; set; } = Task.CompletedTask;

        public bool IsCounted { get; set; }

        public Leadership? Victory
        {
            get => _victory;
            set => _victory = value;
        }
    }
}
