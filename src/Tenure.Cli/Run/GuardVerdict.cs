namespace Tenure.Cli.Run;

/// <summary>
/// Why a guard has exited. The numbers never change: on a schedule, <c>tenure run</c> starts a guard for each run, and
/// the program may have been upgraded in between.
/// </summary>
internal enum GuardVerdict
{
    /// <summary>The guard has reported nothing, so its exit code is the command's.</summary>
    None = -1,

    /// <summary>The command's time was over, and the guard asked it to end.</summary>
    StopRequested = 1,

    /// <summary>The command has not started, because the guard did not get this machine's lock.</summary>
    NotLocked = 2,
}
