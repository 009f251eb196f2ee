using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>An introduction on a connection: its length (4 bytes, little-endian), and JSON. Unknown properties are ignored.</summary>
internal static class IntroductionCodec
{
    private const int MaxBytes = 64 << 10;

    public static async Task WriteAsync(Stream stream, Introduction introduction, CancellationToken cancellationToken)
    {
        byte[] message = [0, 0, 0, 0, .. JsonSerializer.SerializeToUtf8Bytes(introduction, IntroductionJson.Default.Introduction)];
        BinaryPrimitives.WriteInt32LittleEndian(message, message.Length - sizeof(int));
        await stream.WriteAsync(message, cancellationToken);
    }

    /// <summary>Returns null at the end of the connection. An exception would delay the takeover after a crash.</summary>
    /// <exception cref="InvalidDataException">The message is too long, or not valid.</exception>
    public static async Task<Introduction?> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] head = new byte[sizeof(int)];
        if (!await PeerConnection.TryReadExactlyAsync(stream, head, cancellationToken)) return null;
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(head);
        if (length > MaxBytes) throw new InvalidDataException($"an introduction has {length} bytes, but at most {MaxBytes} are allowed");
        byte[] json = new byte[length];
        await stream.ReadExactlyAsync(json, cancellationToken);
        try
        {
            if (JsonSerializer.Deserialize(json, IntroductionJson.Default.Introduction) is { } read && IsValid(read)) return read;
        }
        catch (JsonException)
        {
            // Its message could quote the sender's text.
        }

        throw new InvalidDataException("an introduction is not valid");
    }

    private static bool IsValid(Introduction read) =>
        read.Id != NodeId.None && read is { Peers.Count: > 0, Members: not null, Seen: not null }
        && read.Members.All(member => member is not null)
        && read.Peers.Keys.Append(read.Name).Append(read.ClusterName).All(FencingToken.IsName)
        && read.Peers.Values.Concat(read.Seen).Concat(read.Members.Select(member => member.Address)).Append(read.Address)
            .All(url => PeerEndPoint.OfUrl(url) is not null);
}

[JsonSourceGenerationOptions(
    IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Introduction))]
internal sealed partial class IntroductionJson : JsonSerializerContext;
