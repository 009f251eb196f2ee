using System.Globalization;

namespace Tenure.Records;

/// <summary>Special versions, and those of services that count their changes: positive numbers, in decimal.</summary>
internal static class RecordVersion
{
    /// <summary>No store issues this version, so a wait for a change from it is a read that is retried.</summary>
    public const string Unknown = "";

    /// <summary>It looks like an entity tag, so a store that checks conditions refuses it without an error.</summary>
    public const string NeverIssued = "\"00000000000000000000000000000000\"";

    public static string Of(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns the number of an expected version: 0 if the record must not exist, and null if no service has issued it.
    /// </summary>
    public static long? Parse(string? expected)
    {
        if (expected is null) return 0;
        bool isNumber = long.TryParse(expected, CultureInfo.InvariantCulture, out long number);
        return isNumber && number > 0 && Of(number) == expected ? number : null;
    }
}
