using System.Text;

namespace Tenure.Testing;

/// <summary>Encodes a server's responses ([MS-TDS] 2.2.7).</summary>
internal static class TdsResponse
{
    private const byte ColumnsToken = 0x81, ErrorToken = 0xAA, LoginToken = 0xAD, RowToken = 0xD1, ChangeToken = 0xE3, DoneToken = 0xFD;
    private const byte DatabaseChange = 1, CollationChange = 7, BeginChange = 8, CommitChange = 9, RollbackChange = 10;
    private const int HasError = 0x02, HasCount = 0x10, AcknowledgesAttention = 0x20;

    /// <summary>The locale en-US, without flags or a sort order.</summary>
    public static byte[] Collation => [.. BitConverter.GetBytes(1033), 0];

    public static byte[] Empty => Done(0);

    public static byte[] OneRowChanged => Done(HasCount, rows: 1);

    public static byte[] Cancelled => Done(AcknowledgesAttention);

    public static byte[] Begun => [.. Change(BeginChange, Transaction, []), .. Empty];

    public static byte[] Committed => [.. Change(CommitChange, [], Transaction), .. Empty];

    public static byte[] RolledBack => [.. Change(RollbackChange, [], Transaction), .. Empty];

    private static byte[] Transaction => BitConverter.GetBytes(42L);

    private static byte[] ServerVersion => [15, 0, 0, 0];

    /// <summary>A table with the position and length of each option, and then their values ([MS-TDS] 2.2.6.5).</summary>
    public static byte[] PreLogin(bool hasMars)
    {
        const byte Version = 0, Encryption = 1, Mars = 4, NotSupported = 2, EntryLength = 5, Terminator = 0xFF;
        (byte Option, byte[] Value)[] options =
            [(Version, [.. ServerVersion, 0, 0]), (Encryption, [NotSupported]), (Mars, BitConverter.GetBytes(hasMars))];
        List<byte> table = [], values = [];
        foreach ((byte option, byte[] value) in options)
        {
            table.AddRange([option, 0, (byte)((options.Length * EntryLength) + 1 + values.Count), 0, (byte)value.Length]);
            values.AddRange(value);
        }

        return [.. table, Terminator, .. values];
    }

    public static byte[] LoggedIn(string database)
    {
        const byte TransactSql = 1;
        byte[] tds74 = Convert.FromHexString("74000004");
        return
        [
            ChangeToken, .. WithLength([DatabaseChange, .. ShortText(database), .. ShortText("")]),
            .. Change(CollationChange, Collation, []),
            LoginToken, .. WithLength([TransactSql, .. tds74, .. ShortText(nameof(SqlServerStandIn)), .. ServerVersion]),
            .. Empty,
        ];
    }

    /// <summary>An error that leaves the connection open.</summary>
    public static byte[] Error(int number, string message)
    {
        const byte State = 1, Severity = 16;
        byte[] text = [.. UInt16(message.Length), .. Encoding.Unicode.GetBytes(message)];
        byte[] serverProcedureAndLine = [.. ShortText(""), .. ShortText(""), .. BitConverter.GetBytes(1)];
        byte[] error = [.. BitConverter.GetBytes(number), State, Severity, .. text, .. serverProcedureAndLine];
        return [ErrorToken, .. WithLength(error), .. Done(HasError)];
    }

    /// <summary>The values are of the types int, long and string. Only a string may be null.</summary>
    public static byte[] Rows(params List<object?[]> rows) => rows.Count == 0 ? Empty :
    [
        ColumnsToken, .. UInt16(rows[0].Length), .. rows[0].SelectMany(Describe),
        .. rows.SelectMany(row => row.SelectMany(Encode).Prepend(RowToken)),
        .. Done(HasCount, rows.Count),
    ];

    private static byte[] Describe(object? value)
    {
        const int UserType = 0, Nullable = 1, MaxBytes = 4096;
        byte[] type = value is int or long
            ? [(byte)TdsType.Integer, Encode(value)[0]]
            : [(byte)TdsType.Text, .. UInt16(MaxBytes), .. Collation];
        return [.. BitConverter.GetBytes(UserType), .. UInt16(Nullable), .. type, .. ShortText("Value")];
    }

    private static byte[] Encode(object? value) => value switch
    {
        int number => [sizeof(int), .. BitConverter.GetBytes(number)],
        long number => [sizeof(long), .. BitConverter.GetBytes(number)],
        null => UInt16(ushort.MaxValue),
        _ => WithLength(Encoding.Unicode.GetBytes((string)value)),
    };

    private static byte[] Change(byte kind, byte[] after, byte[] before) =>
        [ChangeToken, .. WithLength([kind, (byte)after.Length, .. after, (byte)before.Length, .. before])];

    private static byte[] Done(int status, long rows = 0) => [DoneToken, .. UInt16(status), .. UInt16(0), .. BitConverter.GetBytes(rows)];

    private static byte[] ShortText(string text) => [.. Encoding.Unicode.GetBytes(text).Prepend((byte)text.Length)];

    private static byte[] WithLength(byte[] bytes) => [.. UInt16(bytes.Length), .. bytes];

    private static byte[] UInt16(int value) => BitConverter.GetBytes((ushort)value);
}
