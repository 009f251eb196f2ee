using System.Text.RegularExpressions;
using TimeZoneConverter;

namespace Tenure.Jobs;

/// <summary>
/// Finds the time zone of a job. Its id is stored in the job's record, which replicas on different systems share, so an
/// IANA id means the same on all of them. The offsets always come from the system, whose updates keep them current.
/// </summary>
internal static partial class TimeZones
{
    /// <summary>Returns null if the zone is unknown or ambiguous. The problem is then a sentence without its full stop.</summary>
    public static TimeZoneInfo? Find(string? id, out string problem)
    {
        if (AlternativesTo(id) is var (region, offset))
        {
            problem = $"'{id}' has no daylight saving time, so write {region} or another city for local time, or {offset} for its offset";
            return null;
        }

        // Unix finds the file of Europe//Berlin, but a replica on Windows could not evaluate the record.
        TimeZoneInfo? zone = id is null || id.Split('/').Any(segment => segment is "" or ".") ? null : Find(id);
        problem = zone is null ? $"{Timetable.Quote(id)} is not a time zone that this machine knows; {Advice(id ?? "")}" : "";
        return zone;
    }

    /// <summary>A record may have a name of Windows, which a replica there has stored because it had no ICU to translate it.</summary>
    public static TimeZoneInfo? OfRecord(string id) => Find(id) ?? (TZConvert.TryWindowsToIana(id, out string? iana) ? Find(iana) : null);

    /// <summary>
    /// Finds an abbreviation that people also use for a region's clock in summer, when the job would run an hour late. The remaining
    /// abbreviations among the IANA ids, such as CET and EST5EDT, follow their region's clock.
    /// </summary>
    private static (string Region, string Offset)? AlternativesTo(string? id) => id switch
    {
        "EST" => ("America/New_York", "Etc/GMT+5"),
        "MST" => ("America/Denver", "Etc/GMT+7"),
        "GMT" => ("Europe/London", Timetable.Utc),
        _ => null,
    };

    private static TimeZoneInfo? Find(string id)
    {
        if (string.Equals(id, Timetable.Utc, StringComparison.OrdinalIgnoreCase)) return TimeZoneInfo.Utc;
        if (!ZoneId().IsMatch(id)) return null;

        // Only ICU translates for a new record. The table has other ids for some zones, and replicas would disagree.
        if (TimeZoneInfo.TryConvertWindowsIdToIanaId(id, out string? iana)) id = iana;

        // The runtime ignores the case only for a zone that is in its cache, so replicas could disagree.
        if (TimeZoneInfo.TryFindSystemTimeZoneById(id, out TimeZoneInfo? zone) && zone.Id == id) return zone;
        return OperatingSystem.IsWindows() && IanaSpelling(id) == id ? FindOnWindows(id) : null;
    }

    /// <summary>Without ICU, as with <c>InvariantGlobalization</c>, the runtime knows only the names of Windows there.</summary>
    private static TimeZoneInfo? FindOnWindows(string iana) =>
        TZConvert.TryIanaToWindows(iana, out string? name) && TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? zone)
            ? TimeZoneInfo.CreateCustomTimeZone(iana, zone.BaseUtcOffset, iana, iana, iana, zone.GetAdjustmentRules())
            : null;

    private static string? IanaSpelling(string id) =>
        TZConvert.KnownIanaTimeZoneNames.FirstOrDefault(known => known.Equals(id, StringComparison.OrdinalIgnoreCase));

    private static string Advice(string id)
    {
        string? spelling = IanaSpelling(id);
        if (spelling is not null) return spelling == id ? AdviceForMissingZone() : $"write it as {spelling}";
        if (OperatingSystem.IsWindows() || !TZConvert.TryWindowsToIana(id, out string? iana))
            return "use an IANA id such as Europe/Berlin" + (HasZones ? "" : $", and {AdviceForMissingZone()}");
        return $"use its IANA id {iana}, because a name of Windows cannot be translated without ICU";
    }

    private static bool HasZones => OperatingSystem.IsWindows() || Directory.Exists(ZoneFile.Folder);

    private static string AdviceForMissingZone() =>
        OperatingSystem.IsWindows() ? "install the updates of Windows, or use another zone with the same offsets"
        : HasZones ? $"{ZoneFile.Folder} does not have it, so update tzdata, or install tzdata-legacy if the id is a former one"
        : $"install tzdata, or copy its folder zoneinfo to {ZoneFile.Folder}, which does not exist";

    /// <summary>
    /// Matches what can be the id of a time zone. The runtime takes an id for a path, so it must not leave the folder of the zones. The
    /// names in lower case there, such as <c>localtime</c>, are not zones, and differ between machines.
    /// </summary>
    [GeneratedRegex(@"^[A-Z](?!.*\.\.)[A-Za-z0-9_+/(). -]{0,63}\z")]
    private static partial Regex ZoneId();
}
