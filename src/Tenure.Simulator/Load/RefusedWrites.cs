using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>An importer was notified that its write had no effect.</summary>
internal sealed record WriteRefused(string Key) : Observation;

/// <summary>Checks that each write of an import has one outcome at most: it is refused, or applied once.</summary>
internal sealed class RefusedWrites : IChecker
{
    public const string Name = "refused-write";

    /// <summary>Each key with this prefix is written by a single request.</summary>
    public const string Prefix = "i/";

    private readonly Dictionary<string, string> _outcomes = [];
    private LogIndex _applied;

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        if (observation is WriteRefused refused) return Record(refused.Key, "refused");
        if (observation is not EntryApplied { Entry: var entry } || entry.Index <= _applied) return null;
        _applied = entry.Index;
        return KeyOf(entry) is { } key && key.StartsWith(Prefix, StringComparison.Ordinal) ? Record(key, "applied") : null;
    }

    public Violation? Finish(TimeSpan at) => null;

    private Violation? Record(string key, string outcome) =>
        _outcomes.TryAdd(key, outcome) ? null : new Violation(Name, $"the write of {key} was {_outcomes[key]}, and then {outcome}");

    private static string? KeyOf(in Entry entry)
    {
        if (entry.Kind != EntryKind.Command || !Envelope.TryOpen(entry.Data, out Envelope envelope)) return null;
        if (envelope.Kind != EnvelopeKind.StoreCommand) return null;
        CommandCodec.TryRead(envelope.Content, out Command? command, out _);
        return (command is CallerCommand addressed ? addressed.Command : command) is PutCommand put ? put.Key.ToString() : null;
    }
}
