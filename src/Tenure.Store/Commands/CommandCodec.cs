using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Tenure.Store;

/// <summary>
/// The binary format of commands in the replicated log: the version of the format, the kind of the command, and its
/// fields as <see cref="FieldWriter"/> writes them. Flags are single bits. <see cref="CommandWriter"/> and
/// <see cref="CommandReader"/> have the same structure, line by line.
/// </summary>
internal static class CommandCodec
{
    public const byte Version = 1;

    public static void Write(IBufferWriter<byte> output, Command command)
    {
        var fields = new FieldWriter(output);
        fields.Byte(Version);
        new CommandWriter(fields).Command(command);
    }

    /// <summary>
    /// Reads one command, which must fill the input. The command's keys and values point into the input's buffer. So nobody may
    /// write to the buffer afterwards, and a value keeps the whole buffer alive. On failure <paramref name="reason"/> says what
    /// is wrong.
    /// </summary>
    public static bool TryRead(
        ReadOnlyMemory<byte> input,
        [NotNullWhen(true)] out Command? command,
        [NotNullWhen(false)] out string? reason)
    {
        var reader = new CommandReader(new Bytes(input));
        reader.Version(Version);
        command = reader.Command();
        reader.End();
        reason = reader.Failure;
        if (reason is not null) command = null;
        return command is not null;
    }
}

/// <summary>The first byte of a command in the log. The numbers are part of the format, so they never change.</summary>
internal enum CommandKind : byte
{
    Put = 1,
    DeleteRange = 2,
    Range = 3,
    Transaction = 4,
    Compact = 5,
    LeaseGrant = 6,
    LeaseRevoke = 7,

    // Members that speak version 2 of the peers' protocol do not know the kinds from here on.
    Alarm = 8,

    /// <summary>Another command, with its caller before it.</summary>
    Caller = 9,
    Access = 10,
    Rise = 11,

    /// <summary>Members know it from version 6 of the peers' protocol on.</summary>
    LeaseCheckpoint = 12,
}

/// <summary>
/// The flags of a command. They are part of the format, too. A reader refuses flags that do not belong to the command's
/// kind.
/// </summary>
[Flags]
internal enum CommandFlags : byte
{
    None = 0,
    PrevKv = 1,
    IgnoreValue = 2,
    IgnoreLease = 4,
    KeysOnly = 8,
    CountOnly = 16,
}
