using System.Text;
using Tenure.Records;

namespace Tenure.Startup;

/// <summary>The versions for which a step has succeeded: a line with the format, and one for each version, the oldest first.</summary>
internal sealed class VersionRecord(LeaderElection candidate) : Document<string[]>(candidate.OpenRecord(Key))
{
    private const string Key = "versions";
    private const string Header = "tenure-startup 1";
    private const int MaxVersions = 1000;

    protected override string[] Missing => [];

    public async Task<bool> HasAsync(string version, CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).State.Contains(version);

    public Task AddAsync(string version, CancellationToken cancellationToken) => UpdateAsync(
        seen => seen.State.Contains(version) ? null : [.. seen.State.TakeLast(MaxVersions - 1), version], cancellationToken);

    protected override string[] Parse(ReadOnlySpan<byte> content) =>
        Encoding.UTF8.GetString(content).Split('\n') is [Header, .. var versions]
            ? versions
            : throw new LeaderElectionException(
                $"The record '{Name}' is damaged, or from a later version of Tenure. If the step may run again, delete it.",
                isTransient: false);

    protected override byte[] Serialize(string[] state) => Encoding.UTF8.GetBytes(string.Join('\n', [Header, .. state]));
}
