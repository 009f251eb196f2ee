using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Parsing;
using Tenure.Protocols.Groups;

namespace Tenure.Cli.Run;

/// <summary>The options of <c>tenure run</c> that make it a member of a group.</summary>
internal static class GroupFlags
{
    /// <summary>Each partition takes two processes, the command and its guard, and one member may have to run all partitions.</summary>
    public const int MaxCommands = 256;

    private static readonly Option<int> Partitions = CommonOptions.OptionalNumber(
        "--partitions", "Join a group with this many partitions, and run the command once for each owned partition.", 1, MaxCommands);

    private static readonly Option<int> AtMost = CommonOptions.OptionalNumber(
        "--at-most", "Run the command on at most this many candidates at a time.", 1, GroupLayout.MaxMembers);

    private static readonly Option<int> SettleTime = CommonOptions.Seconds(
        "--settle-time",
        "How long the members must be unchanged before partitions move to balance the load.",
        0,
        CommonOptions.MaxSeconds,
        (int)new GroupOptions().SettleTime.TotalSeconds);

    /// <param name="excluded">The command's options that have no meaning in a group.</param>
    public static void AddTo(Command command, params Option[] excluded)
    {
        foreach (Option option in (Option[])[Partitions, AtMost, SettleTime]) command.Add(option);
        command.Validators.Add(result =>
        {
            Option[] exclusive = [Partitions, AtMost, .. excluded];
            Option[] given = [.. exclusive.Where(each => result.GetResult(each) is { Implicit: false })];
            if (IsGiven(result) && given is [var group, var other, ..])
                result.AddError($"{group.Name} and {other.Name} exclude each other");
            if (result.GetResult(Partitions) is null && result.GetResult(SettleTime) is { Implicit: false })
                result.AddError($"{SettleTime.Name} works only with {Partitions.Name}");
        });
    }

    public static bool IsGiven(CommandResult result) => (result.GetResult(Partitions) ?? result.GetResult(AtMost)) is not null;

    /// <summary>Returns null if the command is not for a group.</summary>
    /// <exception cref="CommandFailedException">A name is too long for a group.</exception>
    public static GroupOptions? Read(ParseResult parsed, string group, LeaderElectionOptions election)
    {
        if (!IsGiven(parsed.CommandResult)) return null;
        GroupOptions options = new()
        {
            Layout = parsed.GetResult(Partitions) is null
                ? new(GroupKind.Places, parsed.GetValue(AtMost))
                : new(GroupKind.Partitions, parsed.GetValue(Partitions)),
            SettleTime = TimeSpan.FromSeconds(parsed.GetValue(SettleTime)),
        };

        // A problem begins with the name of the library's option, which the user has not typed.
        return options.Problems().Concat(GroupOptions.ProblemsOf(group, election)).FirstOrDefault() is { } problem
            ? throw new UsageException(problem.Split(": ", 2)[^1].TrimEnd('.'))
            : options;
    }
}
