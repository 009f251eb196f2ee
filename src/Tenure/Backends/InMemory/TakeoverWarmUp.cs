using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.InMemory;
using Tenure.Records;
using Tenure.Takeover;

namespace Tenure;

/// <summary>A <see cref="WarmUp"/> of the fast takeover: a standby evicts a leader on records in memory, and follows it.</summary>
internal static class TakeoverWarmUp
{
    /// <summary>Only a method that has had to wait has compiled the code for its continuation.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(50);

    /// <param name="election">A real candidate with a fast takeover. Nothing at its service changes.</param>
    public static async Task RunAsync(LeaderElection election)
    {
        // A connection to the own beacon would count as that of a peer.
        await election.Peers!.Introduced;
        if (election.Peers.Listen() is { } own)
        {
            using TimeoutScope brief = election.Runtime.StartTimeout(Wait, CancellationToken.None);
            await election.Runtime.Beacons.ConnectAsync(own.Endpoints[0], _ => { }, brief.Token);
        }

        await EvictInMemoryAsync();
        BackendCapabilities backend = election.Backend.Capabilities;
        if (backend.WarmUpAsync is { } warmUp) await warmUp();
        await election.Backend.GetLeaderAsync(election.Disposed);
        if (backend.CheckLeasesAsync is { } checkLeases) await checkLeases(election.Disposed);
    }

    private static async Task EvictInMemoryAsync()
    {
        ConcurrentDictionary<string, IVersionedObject> records = [];
        PrivateRuntime runtime = new();
        using LeaderElection first = Candidate("first");
        using LeaderElection second = Candidate("second");
        await using Leadership evicted = await first.CampaignAsync();
        Task<Leadership> next = second.CampaignAsync().AsTask();
        await runtime.DelayAsync(Wait * 4, CancellationToken.None);
        runtime.Crash();
        await (await next).DisposeAsync();

        LeaderElection Candidate(string name)
        {
            LeaderElectionOptions options = new() { CandidateId = name, FastTakeover = true };
            ElectionContext context = new("warm-up", options, runtime, NullLogger.Instance) { Instruments = Instruments.Disabled };
            return new(context, RecordLeaseStore.Connect(context, key => records.GetOrAdd(key, new InMemoryRecord(key)), new()));
        }
    }

    /// <summary>Has a beacon without a socket, which greets once.</summary>
    private sealed class PrivateRuntime() : ElectionRuntime(MachineTime.Instance, TaskScheduler.Default, Random.Shared), IBeaconNetwork
    {
        private readonly BeaconAddress _beacon = new(Guid.Empty, [new IPEndPoint(IPAddress.Loopback, 1)]);
        private readonly TaskCompletionSource<ConnectionEnd> _closed = new();
        private bool _hasGreeted;

        public override IBeaconNetwork Beacons => this;

        public override PeerWatches Peers => field ??= new(this);

        public void Crash() => _closed.SetResult(TcpBeaconNetwork.EndOf(SocketError.ConnectionReset, wasConnected: true));

        public BeaconAddress Listen(IPEndPoint? endpoint) => _beacon;

        public int CountWatchers(BeaconAddress own) => 0;

        public Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken)
        {
            if (Interlocked.Exchange(ref _hasGreeted, true)) return Task.FromResult(ConnectionEnd.Refused);
            greeted(_beacon.Id);
            return _closed.Task;
        }
    }
}
