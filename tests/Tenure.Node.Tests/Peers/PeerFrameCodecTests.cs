using System.Buffers;
using Tenure.Laws;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Tests.Peers;

public sealed class PeerFrameCodecTests
{
    private static readonly NodeId From = new(1);
    private static readonly NodeId To = new(2);
    private static readonly Term Term = new(3);
    private static readonly LogPosition Position = new(new Term(2), new LogIndex(9));

    private static readonly Configuration Members = new([
        new ClusterMember(From, Suffrage.Voter, "here"u8.ToArray()),
        new ClusterMember(To, Suffrage.Learner, default),
    ]);

    public static TheoryData<int> Frames { get; } = [.. Enumerable.Range(0, All().Length)];

    [Theory]
    [MemberData(nameof(Frames))]
    public void Every_frame_comes_back_as_it_was(int index)
    {
        PeerFrame frame = All()[index];

        Show(PeerFrameCodec.TryRead(Content(frame))!).ShouldBe(Show(frame));
    }

    [Theory]
    [MemberData(nameof(Frames))]
    public void A_frame_that_is_cut_short_or_too_long_is_none(int index)
    {
        ReadOnlyMemory<byte> content = Content(All()[index]);

        for (int length = 0; length < content.Length; length++) PeerFrameCodec.TryRead(content[..length]).ShouldBeNull();
        PeerFrameCodec.TryRead(new byte[][] { content.ToArray(), [0] }.SelectMany(bytes => bytes).ToArray()).ShouldBeNull();
    }

    /// <summary>
    /// Members of different versions talk to each other, so these numbers must not change. Add a line for a new kind.
    /// </summary>
    [Fact]
    public void The_kinds_of_frames_keep_the_numbers_of_released_versions()
    {
        var numbers = All().Select(frame => (frame.GetType().Name, Number: (int)Content(frame).Span[0])).Distinct();

        numbers.ShouldBe([
            (nameof(RaftFrame), 1),
            (nameof(ProposalFrame), 2),
            (nameof(LeaseQuestionFrame), 3),
            (nameof(LeaseResponseFrame), 18),
            (nameof(SnapshotPartFrame), 5),
            (nameof(SnapshotPartResponseFrame), 6),
            (nameof(MembershipFrame), 9),
            (nameof(MembershipResponseFrame), 8),
            (nameof(TimingFrame), 14),
            (nameof(LeaseQuestionFrame), 17),
        ]);
    }

    /// <summary>These 18 bytes are a frame of kind 16 in commit 94212a2, which no member ever sent.</summary>
    [Fact]
    public void A_frame_of_a_kind_that_is_gone_is_refused_as_an_unknown_one() =>
        PeerFrameCodec.TryRead(new byte[] { 16, 1, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0 }).ShouldBeNull();

    [Theory]
    [InlineData(0, 1000)]
    [InlineData(1000, 1000)]
    [InlineData(1000, long.MaxValue)]
    public void A_timing_that_no_member_can_have_is_refused(long heartbeatTicks, long timeoutTicks) =>
        PeerFrameCodec.TryRead(Content(new TimingFrame(Term, new TimeSpan(heartbeatTicks), new TimeSpan(timeoutTicks)))).ShouldBeNull();

    [Fact]
    public void Every_message_of_the_protocol_has_an_encoding()
    {
        IEnumerable<Type> messages = typeof(Message).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Message)));

        messages.ShouldBe(All().OfType<RaftFrame>().Select(frame => frame.Message.GetType()), ignoreOrder: true);
    }

    [Fact]
    public void Random_bytes_are_no_frame_and_cost_no_memory()
    {
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++)
        {
            byte[] bytes = new byte[random.Next(64)];
            random.NextBytes(bytes);
            if (bytes.Length > 0) bytes[0] = (byte)random.Next(10);
            if (bytes.Length > 1) bytes[1] = (byte)random.Next(12);
            Allocations.Of(() => _ = PeerFrameCodec.TryRead(bytes)).ShouldBeLessThan(4096);
        }
    }

    private static PeerFrame[] All() =>
    [
        new RaftFrame(new PreVoteRequest(From, To, Term, Position)),
        new RaftFrame(new PreVoteResponse(From, To, Term, true)),
        new RaftFrame(new VoteRequest(From, To, Term, Position, true)),
        new RaftFrame(new VoteResponse(From, To, Term, true)),
        new RaftFrame(new AppendRequest(From, To, Term, Position, [Entry(10, "a"), Entry(11, "")], new LogIndex(8), 77)),
        new RaftFrame(new AppendAccepted(From, To, Term, new LogIndex(11), 77)),
        new RaftFrame(new AppendRejected(From, To, Term, new LogIndex(9), Position, 77)),
        new RaftFrame(new ReadIndexRequest(From, To, Term, new ReadId(5))),
        new RaftFrame(new ReadIndexResponse(From, To, Term, new ReadId(5), new LogIndex(9))),
        new RaftFrame(new TimeoutNow(From, To, Term)),
        new RaftFrame(new InstallSnapshot(From, To, Term, new LogBase(Position, Members), 77)),
        new ProposalFrame(Term, [new byte[] { 1, 2, 3 }, Array.Empty<byte>()]),
        new LeaseQuestionFrame(7, new(LeaseQuestionKind.TimeToLive, new(-5))),
        new LeaseResponseFrame(7, 10, -1, new(4)),
        new SnapshotPartFrame(Position, 256, 1000, new byte[] { 1, 2, 3 }),
        new SnapshotPartResponseFrame(Position, 259),
        new MembershipFrame(7, new AddLearner(From, default), IsRepeated: true, Store.Caller.Anonymous),
        new MembershipFrame(7, new AddVoter(From, default), IsRepeated: true, Store.Caller.Anonymous),
        new MembershipFrame(7, new PromoteLearner(From), IsRepeated: true, Store.Caller.Anonymous),
        new MembershipFrame(7, new RemoveMember(From), IsRepeated: true, Store.Caller.Anonymous),
        new MembershipFrame(7, new UpdateMember(From, new byte[] { 4, 5 }), IsRepeated: true, Store.Caller.Anonymous),
        new MembershipResponseFrame(7, NodeFailure.PeerUrlExists, new LogIndex(9)),
        new MembershipResponseFrame(7, null, new LogIndex(9)),
        new MembershipFrame(7, new RemoveMember(From), IsRepeated: false, new Store.Caller(Store.Bytes.Utf8("root"), 5)),
        new TimingFrame(Term, TimeSpan.FromMilliseconds(25), TimeSpan.FromMilliseconds(125)),
        new RaftFrame(new Heartbeat(From, To, Term, Position, new LogIndex(12), 77)),
        new RaftFrame(new HeartbeatResponse(From, To, Term, 77)),
        new LeaseQuestionFrame(
            7, new(LeaseQuestionKind.KeyExists, default) { Caller = Store.Caller.Anonymous, Key = Store.Bytes.Utf8("k") }),
        new LeaseResponseFrame(7, 10, 9, new(5)) { IsRefused = true },
    ];

    private static Entry Entry(ulong index, string text) =>
        new(Term, new LogIndex(index), EntryKind.Command, System.Text.Encoding.UTF8.GetBytes(text));

    private static ReadOnlyMemory<byte> Content(PeerFrame frame)
    {
        var bytes = new ArrayBufferWriter<byte>();
        PeerFrameCodec.Write(bytes, frame);
        BitConverter.ToInt32(bytes.WrittenSpan).ShouldBe(bytes.WrittenCount - PeerFrameCodec.LengthSize);
        return bytes.WrittenMemory[PeerFrameCodec.LengthSize..];
    }

    /// <summary>Records compare arrays by reference; this shows their contents.</summary>
    private static string Show(PeerFrame frame) => frame switch
    {
        RaftFrame { Message: AppendRequest append } =>
            $"{append.From} {append.To} {append.Term} {append.Previous} {append.Commit} {append.Round} "
            + string.Join(' ', append.Entries.Select(entry => $"{entry.Position} {entry.Kind} {Convert.ToHexString(entry.Data.Span)}")),
        RaftFrame { Message: InstallSnapshot install } =>
            $"{install.From} {install.To} {install.Term} {install.Snapshot.Last} {install.Round} "
            + $"{Convert.ToHexString(ConfigurationCodec.Write(install.Snapshot.Configuration))}",
        ProposalFrame proposals =>
            $"{proposals.Term} {string.Join(' ', proposals.Envelopes.Select(envelope => Convert.ToHexString(envelope.Span)))}",
        MembershipFrame { Change: UpdateMember update } change =>
            $"{change.Number} {update.Member} {Convert.ToHexString(update.Context.Span)}",
        SnapshotPartFrame part => $"{part.Snapshot} {part.Offset} {part.Total} {Convert.ToHexString(part.Bytes.Span)}",
        _ => frame.ToString(),
    };
}
