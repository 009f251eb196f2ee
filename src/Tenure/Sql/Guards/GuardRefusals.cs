using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Recognizes a guard's refusal, and reports one that hits the rightful leader.</summary>
internal static partial class GuardRefusals
{
    private const string CreatorFix = "If that user has created a guard, which runs as its creator, restore the user and its rights, "
        + "or create the guards again as another user: see docs/fences/guards.md.";

    public static bool IsRefusal(Exception error) => error is DbException && Refusal().IsMatch(error.Message);

    /// <summary>Ignores all other errors.</summary>
    public static void Report(FencingToken token, DbException error)
    {
        if (Refusal().Match(error.Message) is { Success: true } refusal) FailedWrites.Report(token, refusal.Value);
        else if (LostCreator().Match(error.Message) is { Success: true } lost) FailedWrites.Report(token, $"{lost.Value}. {CreatorFix}");
    }

    /// <summary>The first line of each guard's message, which has none of the row's data.</summary>
    [GeneratedRegex(@"^.{0,150}( accepts only changes | is guarded: |Only (the leader of|an owner in|the row's owner in) ').*")]
    private static partial Regex Refusal();

    /// <summary>The errors of MariaDB and MySQL for a trigger whose definer is gone, or has lost its rights.</summary>
    [GeneratedRegex(@"^(The user specified as a definer \(.*\) does not exist|TRIGGER command denied to user .*)")]
    private static partial Regex LostCreator();
}
