using System.Text;
using Tenure.Records;

namespace Tenure.AspNetCore;

/// <summary>
/// The ids of the keys of the replicas that forward requests, one on each line, with the newest last. Only who can write
/// to the election can add one. Reading the record gives no rights.
/// </summary>
internal sealed class SenderDocument(LeaderElection election) : Document<string[]>(election.OpenRecord(Key))
{
    public const string Key = "tenure-senders";

    /// <summary>Most are of processes that have ended. A sender whose id was dropped adds it again.</summary>
    private const int MaxIds = 512;

    protected override string[] Missing => [];

    /// <summary>Whether the backend has no records, or will never let this replica use this one.</summary>
    public static bool IsUnusable(Exception exception) =>
        exception is NotSupportedException or LeaderElectionException { IsTransient: false };

    public Task AddAsync(string id, CancellationToken cancellationToken) => UpdateAsync(
        seen => seen.State.Contains(id) ? null : (string[])[.. seen.State.TakeLast(MaxIds - 1), id], cancellationToken);

    protected override string[] Parse(ReadOnlySpan<byte> content) =>
        Encoding.UTF8.GetString(content).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    protected override byte[] Serialize(string[] state) => Encoding.UTF8.GetBytes(string.Join('\n', state));
}
