using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Tenure.Cli.Fences;

/// <summary>A token that the user typed: only its number, or the whole token.</summary>
internal sealed record TokenText(long Number, FencingToken? Whole)
{
    public static bool TryParse(string text, [NotNullWhen(true)] out TokenText? token)
    {
        token = null;
        if (FencingToken.TryParse(text, out FencingToken? whole)) token = new TokenText(whole.Number, whole);
        else if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number > 0)
            token = new TokenText(number, Whole: null);
        return token is not null;
    }
}
