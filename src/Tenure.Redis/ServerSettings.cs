using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>Finds the server's settings that can lose a record, or allow two leaders.</summary>
/// <param name="info">The output of INFO.</param>
internal sealed class ServerSettings(string info)
{
    /// <summary>
    /// Defines a function that reads sections of INFO. Managed services disable CONFIG, but not INFO. In a script, INFO needs
    /// no <c>allowAdmin</c> in the client, and runs on the primary that has the key.
    /// </summary>
    public const string InfoFunction = """
        local function info(sections)
          local text = ''
          for _, section in ipairs(sections) do
            local lines = redis.pcall('INFO', section)
            if type(lines) == 'string' then text = text .. lines end
          end
          return text
        end

        """;

    public const string Script = InfoFunction + "return info({'server', 'memory', 'persistence', 'replication', 'crdt'})";

    private readonly string[] _lines = info.Split('\n', StringSplitOptions.TrimEntries);

    /// <summary>Returns the settings in a script's output of INFO, or asks without a script if it has none.</summary>
    public static async Task<ServerSettings> ReadAsync(IConnectionMultiplexer redis, string output, CancellationToken cancellationToken) =>
        new(output.Length > 0 ? output : await DirectInfo.ReadAsync(redis).OrCancelAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>Returns a warning for each risk to an election.</summary>
    /// <param name="waitsIfMissing">Whether the election survives the loss of its key.</param>
    /// <exception cref="NotSupportedException">The server would allow two leaders without any failure.</exception>
    public IReadOnlyList<string> Check(bool waitsIfMissing)
    {
        ThrowIfSeveralPrimaries();
        return [.. new[] { EvictionRisk(waitsIfMissing), RestartRisk(), FailoverRisk() }.OfType<string>()];
    }

    /// <summary>The section <c>crdt</c> is Redis Enterprise's, and the role is KeyDB's.</summary>
    /// <exception cref="NotSupportedException">Other servers accept writes to the same keys.</exception>
    public void ThrowIfSeveralPrimaries()
    {
        if (Field("crdt_config_version") is null && Field("role") != "active-replica") return;
        throw new NotSupportedException(
            "Redis has active geo-replication (Active-Active), so each region would have a leader and accept its writes. "
            + "Use a database with one primary for all regions.");
    }

    private string? EvictionRisk(bool waitsIfMissing)
    {
        if (Field("garnet_version") is not null) return null; // It has no such policy.
        if (Field("maxmemory_policy") is not { } policy)
        {
            return "Redis denies INFO or does not report its eviction policy. "
                + "Make sure that maxmemory-policy is not allkeys-*, that appendonly is yes, and that it is not Active-Active.";
        }

        if (!policy.StartsWith("allkeys-", StringComparison.Ordinal) || Field("maxmemory") == "0") return null;
        string evicts = $"Redis has maxmemory-policy {policy}, so it may evict any key.";
        return waitsIfMissing
            ? $"{evicts} That interrupts the leader, and loses the state of jobs and fences. Prefer noeviction or a volatile-* policy."
            : throw new NotSupportedException(
                $"{evicts} That allows two leaders while WaitIfMissing is false. Set it to true, or use noeviction or volatile-*.");
    }

    private string? RestartRisk()
    {
        const string Risk = "has no append-only file, so a restart can restore an old record and allow two leaders for up to one lease.";
        return Field("aof_enabled") == "0" ? $"Redis {Risk} Set appendonly yes and appendfsync always, or fence the writes."
            : Field("TailAddress") == "N/A" ? $"Garnet {Risk} Start it with --aof --aof-commit-wait --recover, or fence the writes."
            : null;
    }

    private string? FailoverRisk() => Field("connected_slaves") is null or "0"
        ? null
        : "Redis replicates asynchronously, so a failover can allow two leaders for a time. Fence the leader's writes.";

    private string? Field(string name) =>
        _lines.FirstOrDefault(line => line.StartsWith($"{name}:", StringComparison.Ordinal))?[(name.Length + 1)..];
}
