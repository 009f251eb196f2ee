using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Tenure.Takeover;

/// <summary>
/// With a fast takeover, the id of a lease begins like that of its holder's beacon. That is a consent which is stored with the
/// take itself, so it also covers a crash before the <see cref="BeaconRecord"/> is written (ADR 81).
/// </summary>
internal static class LeaseIds
{
    private const int PrefixLength = 8;

    public static Guid Create(ElectionContext context)
    {
        Guid random = context.Runtime.NewGuid();
        if (!context.Options.FastTakeover) return random;
        try
        {
            Guid beacon = context.Runtime.Beacons.Listen(context.Options.FastTakeoverEndpoint).Id;
            return new Guid([.. PrefixOf(beacon), .. random.ToByteArray().AsSpan(PrefixLength)]);
        }
        catch (Exception exception) when (exception is SocketException or NetworkInformationException)
        {
            return random; // The campaign has reported that there is no beacon.
        }
    }

    public static bool BelongsTo(Guid lease, BeaconAddress beacon) => PrefixOf(lease).SequenceEqual(PrefixOf(beacon.Id));

    private static ReadOnlySpan<byte> PrefixOf(Guid id) => id.ToByteArray().AsSpan(0, PrefixLength);
}
