using System.Diagnostics.CodeAnalysis;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Store;
using Invariant = Tenure.Protocols.Invariant;
using InvariantException = Tenure.Protocols.InvariantException;

namespace Tenure.Node.Loop;

/// <summary>
/// Everything that this member has applied: the keys and leases, the members of the cluster, and the watchers. It
/// changes with each committed entry, or completely with a snapshot.
/// </summary>
internal sealed class AppliedState
{
    private readonly StoreMachine _store = new();
    private volatile MemberTable _members;
    private AppliedCommand? _executed;

    public AppliedState(NodeSnapshot snapshot)
    {
        Take(snapshot);
        Watchers = new Watchers(Root.Revision);
    }

    /// <summary>The root with all applied entries, which this also publishes. Only the thread that applies them may read it.</summary>
    public StoreRoot Root => _store.Publish();

    /// <summary>The last <see cref="Root"/> that was read. Every thread may read it.</summary>
    public StoreRoot PublishedRoot => _store.Root;

    /// <summary>The newest table of members. Every thread may read it.</summary>
    public MemberTable Members => _members;

    public Watchers Watchers { get; }

    /// <summary>The last applied entry.</summary>
    public LogPosition Last { get; private set; }

    /// <summary>An entry that visits more keys becomes a <see cref="LongEntry"/>. Without a value, none does.</summary>
    public int? MaxCost { private get; set; }

    /// <summary>The entry after <see cref="Last"/>, if it is being applied outside the loop. The state does not change meanwhile.</summary>
    public LongEntry? LongEntry { get; private set; }

    /// <summary>Whether the next entry must wait for the thread of a <see cref="LongEntry"/>.</summary>
    public bool IsBusy => LongEntry is not null && _executed is null;

    /// <summary>Returns the whole state for a snapshot.</summary>
    public NodeSnapshot Capture() => new(Last, Members.ToBytes(), Root);

    /// <inheritdoc cref="StoreMachine.Sweep"/>
    public bool Sweep(int steps)
    {
        Invariant.Holds(LongEntry is null);
        return _store.Sweep(steps);
    }

    /// <summary>
    /// Applies the next entry. Returns null if nobody can be waiting for it. If it has become a <see cref="LongEntry"/>, nothing
    /// is applied yet: call this method again after <see cref="Executed"/>.
    /// </summary>
    public AppliedCommand? Apply(in Entry entry)
    {
        Invariant.Holds(entry.Index == Last.Index.Next && !IsBusy);
        AppliedCommand? applied = null;
        if (entry.Kind == EntryKind.Command) applied = ApplyEnvelope(entry);
        else if (entry.Kind == EntryKind.Configuration) ApplyConfiguration(entry);
        if (!IsBusy) Last = entry.Position;
        return applied;
    }

    public void Executed(AppliedCommand command) => _executed = command;

    /// <summary>Replaces the whole state by a snapshot.</summary>
    public void Restore(NodeSnapshot snapshot)
    {
        Invariant.Holds(LongEntry is null);
        Watchers.Wake(Root);
        Take(snapshot);
        Watchers.Wake(Root);
    }

    /// <summary>Frees the memory of the store. Call it only when the node has stopped, and no client can read any more.</summary>
    public void DropStore() => _store.Restore(StoreRoot.Empty);

    [MemberNotNull(nameof(_members))]
    private void Take(NodeSnapshot snapshot)
    {
        _store.Restore(snapshot.Store);
        _members = MemberTable.TryRead(snapshot.Members)
            ?? throw new InvariantException($"The snapshot at {snapshot.Last} has no members that can be read.");
        Last = snapshot.Last;
    }

    private void ApplyConfiguration(in Entry entry) =>
        _members = _members.With(ConfigurationCodec.TryRead(entry.Data) ?? throw Unreadable(entry, "it is not a configuration"));

    private AppliedCommand? ApplyEnvelope(in Entry entry)
    {
        if (!Envelope.TryOpen(entry.Data, out Envelope envelope)) throw Unreadable(entry, "it has no envelope");

        switch (envelope.Kind)
        {
            case EnvelopeKind.StoreCommand:
                return LongEntry is null ? ApplyCommand(entry, envelope) : EndLongEntry();
            case EnvelopeKind.MemberAttributes:
                var from = new ByteReader(envelope.Content);
                MemberAttributes? attributes = MemberAttributes.TryRead(ref from, out NodeId member);
                if (attributes is null || !from.Complete) throw Unreadable(entry, "its member attributes do not parse");
                _members = _members.With(member, attributes);
                return new AppliedCommand(envelope.Origin, envelope.Number, null, null);
            default:
                throw Unreadable(entry, $"its kind {envelope.Kind} is unknown");
        }
    }

    /// <summary>Returns null if the entry has become a <see cref="LongEntry"/>.</summary>
    private AppliedCommand? ApplyCommand(in Entry entry, in Envelope envelope)
    {
        if (!CommandCodec.TryRead(envelope.Content, out Command? command, out string? reason)) throw Unreadable(entry, reason);
        Command requested = command.WithoutCaller();
        // The published root lacks only the short entries of this batch, whose keys are too few to matter.
        if (MaxCost is { } max && PublishedRoot.ApplyCost(requested, max) > max)
        {
            _store.Publish();
            LongEntry = new LongEntry(_store, envelope, command);
            return null;
        }

        // Wake the watchers before the changes can be forgotten.
        if (requested is CompactCommand) Watchers.Wake(Root);
        return new AppliedCommand(envelope.Origin, envelope.Number, requested, _store.Stage(command, envelope.IsFromLeader));
    }

    private AppliedCommand? EndLongEntry()
    {
        AppliedCommand? executed = _executed;
        (LongEntry, _executed) = (null, null);
        _store.Executed();
        _store.Publish();
        return executed;
    }

    /// <summary>
    /// The error for a committed entry that this member cannot read. It must stop, because it would otherwise differ
    /// from the cluster.
    /// </summary>
    private static InvariantException Unreadable(in Entry entry, string? reason) =>
        new($"Entry {entry.Position} cannot be applied: {reason}.");
}

/// <summary>An applied command, with its proposer, the proposer's number for it, and the result.</summary>
internal readonly record struct AppliedCommand(NodeId Origin, ulong Number, Command? Command, CommandResult? Result);
