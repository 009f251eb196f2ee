namespace Tenure.Lab.Bench;

/// <summary>The flags of <c>tenure bench load</c>.</summary>
/// <param name="Rate">Requests per second; 0 for a closed loop.</param>
/// <param name="MaxWriteBytes">How much all puts together may add to one cluster's history.</param>
/// <param name="RespectsQuota">Whether a cluster with little free space gets fewer writes.</param>
internal sealed record LoadSettings(
    string[] Operations, LoadShape[] Shapes, TimeSpan Duration, int Rate, int Keys, int ValueSize, int Watchers, int Leases,
    bool TargetsLeader, long MaxWriteBytes, bool RespectsQuota)
{
    public const string Put = "put";
    public const string Read = "read";
    public const string SerializableRead = "serializable-read";
    public const string LeaseGrant = "lease-grant";

    /// <summary>About what a server stores for a revision besides its value, with a key of 32 bytes.</summary>
    private const int RevisionBytes = 232;

    public long PutBytes => ValueSize + RevisionBytes;

    /// <summary>The leases of a run are revoked before the next one, so each run may use all of <see cref="MaxWriteBytes"/>.</summary>
    public long MaxRequests(string operation, int rounds) => operation switch
    {
        Put => PutsPerRun(rounds),
        LeaseGrant => MaxWriteBytes / RevisionBytes,
        _ => long.MaxValue,
    };

    /// <summary>The share of one run in <see cref="MaxWriteBytes"/>, after the keys were created.</summary>
    public long PutsPerRun(int rounds) => ((MaxWriteBytes / PutBytes) - Keys) / (Operations.Contains(Put) ? Shapes.Length * rounds : 1);
}
