using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// A committed command that visits so many keys that it would delay heartbeats and renewals. Another thread executes it,
/// and has the store to itself until the loop gets the result (ADR 90). Everybody else reads the root from before it.
/// </summary>
internal sealed class LongEntry(StoreMachine store, Envelope envelope, Command command)
{
    /// <summary>A command that visits more keys is long. So many take a few milliseconds, and starting a thread far less.</summary>
    public const int MinCost = 2048;

    /// <summary>An entry gets this time, and one second more for each <see cref="BytesPerSecond"/> of the store.</summary>
    public static readonly TimeSpan BaseTimeout = TimeSpan.FromSeconds(10);

    private const long BytesPerSecond = 16 << 20;

    /// <summary>After this time, its thread counts as hanging.</summary>
    public TimeSpan Timeout { get; } = BaseTimeout + TimeSpan.FromSeconds(store.Root.Size / BytesPerSecond);

    /// <summary>Executes the command, and returns the event for the loop. Call it once, outside the loop.</summary>
    public NodeEvent Execute()
    {
        CommandResult result = store.Execute(command, envelope.IsFromLeader);
        return new LongEntryExecuted(new AppliedCommand(envelope.Origin, envelope.Number, command.WithoutCaller(), result));
    }
}
