using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Tables;

/// <summary>How well a write is protected from a former leader, from worst to best.</summary>
internal enum Safety
{
    /// <summary>A token for another purpose, such as cancellation or authentication.</summary>
    OtherToken = -1,
    None,

    /// <summary>A name such as <c>token</c> or <c>epoch</c>, which may be a fencing token.</summary>
    PossibleToken,
    Token,

    /// <summary>The code shows a condition that refuses a late write.</summary>
    Compared,
}

/// <summary>Whether a name is that of a fencing token: a number that is higher for each new holder.</summary>
internal static class TokenNames
{
    private static readonly HashSet<string> Plain = Names.Set("token tok epoch generation revision rev term czxid fence");

    private static readonly HashSet<string> Counters = Names.Set("number num seq sequence version index counter");

    private static readonly HashSet<string> Holders = Names.Set("leader leadership lock lease grant owner master election");

    private static readonly HashSet<string> Others = Names.Set(
        "cancel cancellation cts source stop stopping lost abort access auth oauth refresh csrf api jwt bearer page continuation "
        + "device push session user max milli millis second seconds time search credential security bot reset");

    private static readonly HashSet<string> Conditions = Names.Set(
        "ifmatch ifnonematch etag withversion expectedversion resourceversion compareandset compareandswap compareandexchange "
        + "precondition preconditions requestconditions ifgenerationmatch isowner rowversion conditionexpression");

    /// <param name="owner">The object that the name is a member of, or empty.</param>
    public static Safety Of(string name, string owner = "")
    {
        string[] words = [.. Names.Split(name)];
        if (words.Length == 0) return Safety.None;
        if (Conditions.Contains(string.Concat(words))) return Safety.Compared;
        // The last word says what a thing is: a `tokenStore` is no token.
        string last = words.LastOrDefault(word => word is not ("value" or "id" or "str" or "header" or "async"), "");
        if (!Plain.Contains(last) && !Counters.Contains(last) && last != "fencing") return Safety.None;
        words = [.. words, .. Names.Split(owner)];
        if (words.Contains("fencing") || (words.Contains("fence") && last != "fence")) return Safety.Token;
        if (words.Any(Others.Contains)) return Plain.Contains(last) ? Safety.OtherToken : Safety.None;
        if (words.Any(Holders.Contains)) return Plain.Contains(last) ? Safety.Token : Safety.PossibleToken;
        return Plain.Contains(last) ? Safety.PossibleToken : Safety.None;
    }

    public static Safety OfHeader(ReadOnlySpan<char> text) =>
        text.Length < 40 && !text.ContainsAny(" .:=") ? Of(text.ToString().Replace('-', '_')) : Safety.None;
}
