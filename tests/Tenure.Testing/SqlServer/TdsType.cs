namespace Tenure.Testing;

/// <summary>The data types INTN, NVARCHAR and XML ([MS-TDS] 2.2.5.4).</summary>
internal enum TdsType : byte
{
    Integer = 0x26,
    Text = 0xE7,
    Xml = 0xF1,
}
