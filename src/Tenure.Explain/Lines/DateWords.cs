namespace Tenure.Explain.Lines;

/// <summary>
/// The names of months and weekdays, as short as programs write them. <c>journalctl</c> and <c>date</c> use the language of
/// whoever calls them.
/// </summary>
internal static class DateWords
{
    /// <summary>
    /// English, German, French, Spanish, Italian, Dutch, Portuguese, Polish, Scandinavian and Russian, without
    /// repetitions.
    /// </summary>
    private static readonly string[] Months =
    [
        "jan jän janv ene gen sty янв", "feb févr fev lut фев", "mar mär mars mrt мар", "apr avril abr april kwi апр",
        "may mai mei maj mag мая", "jun juin juni giu cze июн",
        "jul juil juli lug lip июл", "aug août ago sie авг", "sep sept set wrz сен", "oct okt ott out paź окт",
        "nov lis ноя", "dec dez déc dic des gru дек",
    ];

    private const string Weekdays =
        "mon tue wed thu fri sat sun mo di mi do fr sa so lun mar mer jeu ven sam dim mié jue vie sáb dom gio sab ma "
        + "wo vr za zo seg ter qua qui sex pon wto śro czw pią sob nie "
        + "mån tis ons tor fre lör sön man tir lør søn ti on to lø sø пн вт ср чт пт сб вс";

    private static readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> MonthOf =
        Months.SelectMany((names, index) => names.Split(' ').Select(name => (name, Month: index + 1)))
            .ToDictionary(pair => pair.name, pair => pair.Month, StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> KnownWeekdays =
        new HashSet<string>(Weekdays.Split(' '), StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns the number of a month, or 0.</summary>
    public static int Month(ReadOnlySpan<char> word) => MonthOf.TryGetValue(word, out int month) ? month : 0;

    public static bool IsWeekday(ReadOnlySpan<char> word) => KnownWeekdays.Contains(word);

    /// <summary>Whether this letter comes behind the number of a month, as in Chinese, Japanese and Korean.</summary>
    public static bool IsMonthSign(ReadOnlySpan<char> word) => word is "月" or "월";
}
