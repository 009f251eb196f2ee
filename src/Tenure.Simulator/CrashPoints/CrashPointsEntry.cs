using Tenure.Simulator.CrashPoints.Fences;

namespace Tenure.Simulator.CrashPoints;

/// <summary>The entry point for programs that load this assembly in place of another, and so cannot use its types.</summary>
public static class CrashPointsEntry
{
    /// <summary>Runs a search with small limits, which are enough to find all known mistakes.</summary>
    /// <returns>An empty text after a success. Otherwise the checker's name, a vertical bar, and what the checker
    /// found.</returns>
    public static string Run()
    {
        CrashPointReport report = CrashPointSearch.Run(new CrashPointOptions { Steps = 8, Bound = 2, RecoveryBound = 1 });
        if (report.Violation is { } found) return $"{found.Checker}|{found.Text} {found.Story}";
        return FenceCrashSearch.Run(bound: 4).Violation is { } wrong ? $"{FenceCrashSearch.Checker}|{wrong}" : "";
    }
}
