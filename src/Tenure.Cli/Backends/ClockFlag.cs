using System.CommandLine;

namespace Tenure.Cli.Backends;

/// <summary>The flag of <see cref="LeaderElectionOptions.CheckClock"/>, for the commands that act on the date.</summary>
internal static class ClockFlag
{
    public static readonly Option<bool> NoCheck = new("--no-clock-check")
    {
        Description = "Use this machine's clock even if the server's differs by more than five minutes, because that one is wrong.",
    };

    public static bool ChecksClock(ParseResult parsed) => !parsed.GetValue(NoCheck);

    /// <summary>The options of a command that holds no lease for long.</summary>
    public static LeaderElectionOptions OptionsOf(ParseResult parsed) => new() { CheckClock = ChecksClock(parsed) };

    public static async Task ThrowIfWrongAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        if (await election.Clock.CheckAsync(cancellationToken) is { } objection && election.Clock.IsWrong)
            throw new UsageException(objection);
    }
}
