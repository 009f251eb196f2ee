using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tenure.Records;

/// <summary>The content of an election's record, in format 1: one JSON object. It contains no time of any clock.</summary>
/// <param name="Tenure">Always <see cref="Kind"/>. It distinguishes the record from other programs' data.</param>
/// <param name="Format">A candidate never overwrites a format that it does not know.</param>
/// <param name="Election">Reveals a store that maps two names to one record.</param>
/// <param name="Token">The number of the last leadership.</param>
/// <param name="Holder">The leader's name; null if the lease is free.</param>
/// <param name="Campaign">Lets a campaign recognize its own write; null if the lease is free.</param>
/// <param name="LeaseMilliseconds">How long others must wait after the holder's last write.</param>
/// <param name="Write">A random id. Some stores derive the version from the content, so each write changes it.</param>
internal sealed record ElectionRecord(
    string Tenure,
    int Format,
    string Election,
    long Token,
    string? Holder,
    Guid? Campaign,
    long LeaseMilliseconds,
    Guid Write)
{
    /// <summary>Several times the length of a record with the longest names.</summary>
    public const int MaxBytes = 16 * 1024;

    public const long MaxToken = long.MaxValue - 1;

    private const string Kind = "election";
    private const int CurrentFormat = 1;

    /// <summary>The limit of <see cref="LeaderElectionOptions.LeaseDuration"/>.</summary>
    private const long MaxLeaseMilliseconds = TimeSpan.MillisecondsPerDay;

    private static ReadOnlySpan<byte> Start => "{\"tenure\":\"election\""u8;

    [JsonIgnore]
    public TimeSpan Lease => TimeSpan.FromMilliseconds(LeaseMilliseconds);

    /// <summary>How long others wait after a loss of this record. Nobody could then end a <see cref="DebugLease"/> early.</summary>
    [JsonIgnore]
    public TimeSpan UsualLease => DebugMark.IsIn(Holder) ? Lease - DebugLease.Extension : Lease;

    public static ElectionRecord Free(string election, long token, Guid write) =>
        new(Kind, CurrentFormat, election, token, Holder: null, Campaign: null, LeaseMilliseconds: 0, write);

    /// <summary>Returns null if this election cannot use the content. The problem then continues a sentence.</summary>
    /// <remarks>If the record may be this election's own, a move to another name would give it two leaders.</remarks>
    public static ElectionRecord? Parse(
        ReadOnlyMemory<byte> content, string election, out (string Text, string Advice) problem)
    {
        const string Move = "use another name or location";
        (string, string) damaged = ("is damaged", "stop all candidates, and then restore or delete the record");
        // A record that was cut off or edited by hand may no longer be JSON.
        problem = content.Span.StartsWith(Start) ? damaged : ("is not the record of an election", Move);
        if (content.Length > MaxBytes) return null;
        try
        {
            using JsonDocument document = JsonDocument.Parse(content);
            JsonElement root = document.RootElement;
            if (!root.TryGetProperty("tenure", out JsonElement kind) || !kind.ValueEquals(Kind)) return null;

            problem = damaged;
            int format = root.GetProperty("format").GetInt32();
            if (format != CurrentFormat)
            {
                string later = $"has format {format}, which needs a later version of Tenure";
                if (format > CurrentFormat) problem = (later, "upgrade this candidate");
                return null;
            }

            ElectionRecord record = root.Deserialize(RecordJson.Default.ElectionRecord)!;
            if (!record.IsValid()) return null;
            problem = ($"belongs to the election '{record.Election}'", Move);
            return record.Election == election ? record : null;
        }
        catch (Exception exception) when (
            exception is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return null;
        }
    }

    public ElectionRecord HeldBy(string holder, Guid campaign, TimeSpan lease) =>
        this with { Holder = holder, Campaign = campaign, LeaseMilliseconds = (long)Math.Ceiling(lease.TotalMilliseconds) };

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, RecordJson.Default.ElectionRecord);

    private bool IsValid()
    {
        if (!FencingToken.IsName(Election) || Token is <= 0 or > MaxToken) return false;
        if (Holder is null) return Campaign is null && LeaseMilliseconds == 0;
        return FencingToken.IsName(Holder) && Campaign is not null && LeaseMilliseconds is > 0 and <= MaxLeaseMilliseconds;
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(ElectionRecord))]
internal sealed partial class RecordJson : JsonSerializerContext;
