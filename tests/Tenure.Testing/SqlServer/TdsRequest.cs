using System.Text;
using System.Xml.Linq;

namespace Tenure.Testing;

/// <summary>A client's message ([MS-TDS] 2.2.6). One that is not SQL has one of the constants as its text.</summary>
internal sealed record TdsRequest(string Text)
{
    public const string PreLogin = "PRELOGIN", Login = "LOGIN", Attention = "ATTENTION";
    public const string Begin = "BEGIN TRANSACTION", Commit = "COMMIT", Rollback = "ROLLBACK", Save = "SAVE TRANSACTION";

    public Dictionary<string, object> Parameters { get; } = [];

    public bool Has(string part) => Text.Contains(part, StringComparison.Ordinal);

    public static TdsRequest Parse(byte packetType, byte[] message) => packetType switch
    {
        1 => new(Encoding.Unicode.GetString(Body(message).ReadBytes(message.Length))),
        3 => ParseCall(Body(message)),
        6 => new(Attention),
        14 => new(Body(message).ReadUInt16() switch
        {
            5 => Begin,
            7 => Commit,
            8 => Rollback,
            9 => Save,
            var other => throw new NotSupportedException($"The stand-in does not know the transaction request {other}."),
        }),
        16 => new(Login),
        18 => new(PreLogin),
        _ => throw new NotSupportedException($"The stand-in does not know the packet type {packetType}."),
    };

    /// <summary>Skips the headers, which begin with their length.</summary>
    private static BinaryReader Body(byte[] message) => new(new MemoryStream(message[BitConverter.ToInt32(message)..]));

    /// <summary>Parses a call of sp_executesql, whose first argument is the statement.</summary>
    private static TdsRequest ParseCall(BinaryReader reader)
    {
        reader.ReadBytes(6); // The procedure's number and the options.
        TdsRequest? request = null;
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            string name = Encoding.Unicode.GetString(reader.ReadBytes(2 * reader.ReadByte()));
            reader.ReadByte(); // The direction.
            object value = ReadValue(reader);
            (request ??= new((string)value)).Parameters[name] = value;
        }

        return request!;
    }

    private static object ReadValue(BinaryReader reader)
    {
        switch ((TdsType)reader.ReadByte())
        {
            case TdsType.Integer:
                reader.ReadByte(); // The maximum length.
                return reader.ReadByte() == sizeof(long) ? reader.ReadInt64() : reader.ReadInt32();
            case TdsType.Text:
                bool isChunked = reader.ReadUInt16() == ushort.MaxValue;
                reader.ReadBytes(TdsResponse.Collation.Length);
                return isChunked ? ReadChunks(reader) : Encoding.Unicode.GetString(reader.ReadBytes(reader.ReadUInt16()));
            case TdsType.Xml:
                reader.ReadByte(); // There is no schema.
                return XElement.Parse(ReadChunks(reader).TrimStart('\uFEFF'));
            case var other:
                throw new NotSupportedException($"The stand-in does not know the data type {other}.");
        }
    }

    private static string ReadChunks(BinaryReader reader)
    {
        reader.ReadInt64(); // The total length, which may be unknown.
        List<byte> bytes = [];
        while (reader.ReadInt32() is > 0 and int length) bytes.AddRange(reader.ReadBytes(length));
        return Encoding.Unicode.GetString([.. bytes]);
    }
}
