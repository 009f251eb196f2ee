namespace Tenure.Cli;

/// <summary>The exit codes of the commands. Scripts rely on them, so they never change.</summary>
internal static class ExitCode
{
    public const int Done = 0;
    public const int Failed = 1;
    public const int WrongUsage = 2;
    public const int RefusedByFence = 3;
    public const int LeadershipLost = 4;

    /// <summary>Another candidate leads, so <c>tenure run --no-wait</c> has skipped the command.</summary>
    public const int Skipped = 5;

    /// <summary>The backend has responded to <c>tenure leader</c>, and nobody leads.</summary>
    public const int NoLeader = 6;

    /// <summary>The exit code that a shell reports for a process that a signal ended.</summary>
    public static int EndedBy(int signal) => 128 + signal;

    /// <summary>The signal that such an exit code names; null if the process ended by itself.</summary>
    public static int? SignalIn(int exitCode) => exitCode > EndedBy(0) ? exitCode - EndedBy(0) : null;
}
