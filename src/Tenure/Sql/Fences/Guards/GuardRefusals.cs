using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Reports a guard that refuses the rightful leader, for example because Dapper writes outside the fenced transaction.</summary>
internal static partial class GuardRefusals
{
    private static bool _isWatching;

    /// <summary>Such a write passes none of Tenure's code, so only the runtime sees its exception before the work catches it.</summary>
    public static void Watch()
    {
        if (Interlocked.Exchange(ref _isWatching, true)) return;
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
        {
            if (thrown.Exception is DbException error && Leadership.Current is { } leadership) Report(leadership.Token, error);
        };
    }

    public static bool IsRefusal(Exception error) => error is DbException && Refusal().IsMatch(error.Message);

    /// <summary>Ignores all other errors.</summary>
    public static void Report(FencingToken token, DbException error)
    {
        if (Refusal().Match(error.Message) is { Success: true } refusal) FailedWrites.Report(token, refusal.Value);
    }

    /// <summary>The first line of each guard's message, which has none of the row's data.</summary>
    [GeneratedRegex(@"^.{0,150}( accepts only changes | is guarded: |Only (the leader of|an owner in|the row's owner in) ').*")]
    private static partial Regex Refusal();
}
