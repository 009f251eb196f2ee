using System.Buffers;
using System.Net;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Tests.Peers;

/// <summary>One member dials another through a <see cref="Middlebox"/>. Each kind of socket and stream runs these tests.</summary>
[Trait("Category", "Liveness")]
public abstract class DeadConnectionSuite : IAsyncLifetime
{
    private const string Connected = "PeerConnected";

    private readonly TestPeer _dialer;
    private readonly TestPeer _acceptor;
    private readonly Middlebox _link;
    private readonly bool _isSecure;

    private protected DeadConnectionSuite(PeerStreams streams, bool isSecure = false)
    {
        // If the acceptor announced its URL, the dialer would pass around the link after some seconds.
        (_dialer, _acceptor, _isSecure) = (new TestPeer(1, streams), new TestPeer(2, streams, announces: false), isSecure);
        _link = new Middlebox(_acceptor.EndPoint);
    }

    private bool IsBlocked => _dialer.Network.PassesOnlyUrgentFrames(_acceptor.Id);

    public async Task InitializeAsync()
    {
        // The acceptor knows the dialer, at a port that accepts nothing, so that it does not dial back as to a guest.
        _acceptor.Network.ConnectTo([new PeerAddress(_dialer.Id, $"{IPAddress.Loopback}", 0)]);
        _dialer.Network.ConnectTo([new PeerAddress(_acceptor.Id, $"{IPAddress.Loopback}", _link.Port, _isSecure)]);
        await _dialer.LoggedAsync(Connected);
        await TestPeer.UntilAsync("both connections are open", () => _link.Flows.Count(flow => flow.Backward.Bytes > 0) >= 2);
    }

    public virtual async Task DisposeAsync()
    {
        await _dialer.DisposeAsync();
        await _acceptor.DisposeAsync();
        _link.Dispose();
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task An_idle_connection_that_loses_one_direction_is_replaced(bool forward, bool backward)
    {
        foreach (Middlebox.Flow flow in _link.Flows) flow.Hold(forward, backward);

        await _dialer.LoggedAsync(Connected, 2);

        _dialer.Send(_acceptor);
        await _acceptor.ReceivedAsync(1);
        _dialer.Logged("PeerSilent")[0].ShouldContain($"127.0.0.1:{_link.Port}");
        _dialer.Logged("PeerLost").ShouldBeEmpty();
    }

    [Fact]
    public async Task Urgent_frames_pass_a_connection_that_is_full_and_heartbeats_displace_no_data()
    {
        TaskCompletionSource room = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _acceptor.Room = room.Task;
        RaftFrame check = new(new AppendRequest(_dialer.Id, _acceptor.Id, new Term(1), LogPosition.Start, [], LogIndex.Zero, 1));
        for (int i = 0; i < 8; i++) _dialer.Send(_acceptor, 256 << 10);
        for (int i = 0; i < 10_000; i++) _dialer.Network.Send(_acceptor.Id, check);
        _dialer.Send(_acceptor);

        await TestPeer.UntilAsync("an urgent frame arrives", () =>
        {
            _dialer.Network.Send(_acceptor.Id, new LeaseResponseFrame(1, 10, 10, Revision: default));
            _dialer.Network.Flush();
            return !_acceptor.Frames.IsEmpty;
        });

        room.SetResult();
        await TestPeer.UntilAsync("all data arrives", () => _acceptor.Frames.Count(frame => frame is SnapshotPartFrame) == 9);
    }

    [Fact]
    public async Task A_write_that_blocks_and_a_handshake_that_hangs_are_given_up_and_the_accepted_end_is_closed()
    {
        _link.HoldsNew = true;
        int flows = _link.Flows.Length;
        foreach (Middlebox.Flow flow in _link.Flows) flow.Hold(forward: true, backward: true);
        _dialer.Send(_acceptor, bytes: 32 << 20);
        await TestPeer.UntilAsync("a handshake hangs", () => _link.Flows.Length > flows);

        // The replacement is dialed on another thread, which may be ahead of the one that records the silence.
        await TestPeer.UntilAsync("the peer counts as disconnected", () => !_dialer.Network.Connected.Any());

        _link.HoldsNew = false;

        await _dialer.LoggedAsync(Connected, 2);
        _dialer.Send(_acceptor);
        await _acceptor.ReceivedAsync(1);
        await _acceptor.LoggedAsync("SilentConnectionClosed");
    }

    [Fact]
    public async Task A_peer_that_stalls_keeps_its_connection_and_gets_every_frame()
    {
        _link.HoldsNew = true;
        Middlebox.Flow[] flows = _link.Flows;
        foreach (Middlebox.Flow flow in flows) flow.Hold(forward: true, backward: true);
        await _dialer.LoggedAsync("PeerSilent");
        _dialer.Send(_acceptor);

        foreach (Middlebox.Flow flow in flows) flow.Hold(forward: false, backward: false);

        await _acceptor.ReceivedAsync(1);
        await _dialer.LoggedAsync("PeerReachable");
        _dialer.Logged(Connected).Length.ShouldBe(1);
    }

    [Fact]
    public async Task Neither_a_slow_link_nor_back_pressure_is_silence()
    {
        // Each of the two lasts twice the timeout.
        var room = new TaskCompletionSource();
        (_link.Pause, _acceptor.Room) = (TimeSpan.FromMilliseconds(20), room.Task);
        _dialer.Send(_acceptor, bytes: 400 << 10);
        await TestPeer.UntilAsync("the first frame has passed", () => _link.Flows.Sum(flow => flow.Forward.Bytes) > 400 << 10);
        _link.Pause = TimeSpan.Zero;
        _dialer.Send(_acceptor, bytes: 32 << 20);
        for (int ticks = 0; ticks < 10; ticks++)
        {
            long responses = _link.Flows.Sum(flow => flow.Backward.Bytes);
            await TestPeer.UntilAsync("the acceptor responds", () => _link.Flows.Sum(flow => flow.Backward.Bytes) > responses);
        }

        room.SetResult();

        await TestPeer.UntilAsync("both frames arrive", () => _acceptor.Frames.Count == 2 || _dialer.Logged(Connected).Length > 1);
        _dialer.Logged(Connected).Length.ShouldBe(1, $"{_dialer}\n{_acceptor}");
    }

    [Fact]
    public async Task A_sender_that_stalls_in_the_middle_of_a_frame_keeps_its_connection()
    {
        using var stalling = new StallingMemory();
        _dialer.Network.Send(_acceptor.Id, new SnapshotPartFrame(LogPosition.Start, 0, 1, stalling.Content));
        _dialer.Network.Flush();

        await TestPeer.UntilAsync("the frame arrives", () => !_acceptor.Frames.IsEmpty || _dialer.Logged(Connected).Length > 1);
        _dialer.Logged(Connected).Length.ShouldBe(1);
    }

    /// <summary>With TLS, the lower limit also stops each handshake.</summary>
    [Theory]
    [InlineData(3000)]
    [InlineData(300)]
    [Trait("Category", "All")]
    public async Task A_link_that_drops_large_packets_is_reported_until_it_heals_without_further_frames(int limit)
    {
        await UrgentConnectionRespondsAsync();
        _link.MaxMessageBytes = limit;
        _dialer.Send(_acceptor, bytes: 4000);

        (await _dialer.LoggedAsync("LargePacketsDropped")).ShouldContain($"127.0.0.1:{_link.Port}");
        await TestPeer.UntilAsync("the link counts as blocked", () => IsBlocked && _dialer.Network.Traffic.Single().DropsLargePackets);

        _link.MaxMessageBytes = int.MaxValue;
        await _dialer.LoggedAsync("LargePacketsPass");
        await TestPeer.UntilAsync("the link counts as open", () => !IsBlocked);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_link_that_keeps_only_its_urgent_connection_is_blocked_but_drops_no_packets()
    {
        await UrgentConnectionRespondsAsync();
        _link.StopListening();
        _link.Flows[0].Hold(forward: true, backward: true);

        await TestPeer.UntilAsync("the link counts as blocked", () => IsBlocked);

        _dialer.Network.Traffic.Single().DropsLargePackets.ShouldBeFalse();
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_peer_that_stalls_during_a_probe_is_not_taken_for_a_link_that_drops_large_packets()
    {
        await UrgentConnectionRespondsAsync();
        _link.HoldsNew = true;
        _link.Flows[0].Hold(forward: true, backward: true);
        await TestPeer.UntilAsync("a replacement and a probe hang", () => _link.Flows.Length >= 4);

        _link.Flows[1].Hold(forward: true, backward: true);

        // Each connection is given up five seconds after its silence began, and a further attempt takes two.
        await _acceptor.LoggedAsync("SilentConnectionClosed", 2);
        int flows = _link.Flows.Length;
        await TestPeer.UntilAsync("the members have tried again", () => _link.Flows.Length > flows + 2);
        _dialer.Logged("LargePacketsDropped").ShouldBeEmpty();
        IsBlocked.ShouldBeFalse();
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_large_write_that_arrives_counts_although_no_probe_does()
    {
        _link.MaxMessageBytes = 3000;
        _dialer.Send(_acceptor, bytes: 4000);
        await _dialer.LoggedAsync("LargePacketsDropped");

        _dialer.Send(_acceptor, bytes: 2000);

        await _dialer.LoggedAsync("LargePacketsPass");
    }

    [Fact]
    public async Task A_refusal_after_a_close_is_evidence_of_a_crash()
    {
        _link.Dispose();

        await TestPeer.UntilAsync("the refusal is reported", () => _dialer.HasSeenRefusal);
        _dialer.Logged("PeerLost").ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_refusal_after_silence_is_logged_but_is_no_evidence_of_a_crash()
    {
        _link.StopListening();
        foreach (Middlebox.Flow flow in _link.Flows) flow.Hold(forward: true, backward: true);

        string warning = await _dialer.LoggedAsync("PeerUnreachable");

        warning.ShouldEndWith($"s: connection refused at 127.0.0.1:{_link.Port}.");
        _dialer.HasSeenRefusal.ShouldBeFalse();
    }

    /// <summary>Waits until the second connection has carried more responses than a handshake has.</summary>
    private async Task UrgentConnectionRespondsAsync()
    {
        for (int responses = 0; responses < 5; responses++)
        {
            long bytes = _link.Flows[1].Backward.Bytes;
            await TestPeer.UntilAsync("the acceptor responds", () => _link.Flows[1].Backward.Bytes > bytes);
        }
    }

    /// <summary>Stalls the thread that reads it for twice the timeout.</summary>
    private sealed class StallingMemory : MemoryManager<byte>
    {
        public Memory<byte> Content => CreateMemory(1);

        public override Span<byte> GetSpan()
        {
            Thread.Sleep(TimeSpan.FromSeconds(2));
            return new byte[1];
        }

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}
