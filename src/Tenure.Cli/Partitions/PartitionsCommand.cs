using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Protocols.Groups;

namespace Tenure.Cli.Partitions;

/// <summary>Shows and controls a group of partitions.</summary>
internal static class PartitionsCommand
{
    private const string About = """
        Show who owns the partitions or names of a group, or drain a member, or add partitions.

        The group is one of `tenure run --partitions` or `--at-most`, or of a .NET program. Its name is that of its election.
        The exit code is 2 if there is no such group or member, or if the group refuses the change. It is 1 if the service does
        not respond, if the key of --key has no owner, or if the member of --drain keeps partitions.
        """;

    private static readonly Option<bool> Json = CommonOptions.Json();

    private static readonly Option<bool> Watch = new("--watch") { Description = "Also show each change, until Ctrl-C." };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "Show only the partition and the owner of this key or name, and the state of a name.",
        HelpName = "KEY",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = $"Show all names, and not only the first {NameTableView.MaxRows}. Those with a problem come first.",
    };

    private static readonly Option<string?> Release = CommonOptions.Value(
        "--release", "NAME", "Start this name again, which was set aside because its owners crashed.", CommonOptions.Name);

    private static readonly Option<bool> Refresh = new("--refresh")
    {
        Description = "Make all members read their lists of names now.",
    };

    private static readonly Option<string?> Drain = Member("--drain", "Move all partitions away from this member, and wait for that.");

    private static readonly Option<string?> Resume = Member("--resume", "Let a drained member take partitions again.");

    private static readonly Option<int> Grow = CommonOptions.OptionalNumber(
        "--grow", "Add partitions until there are this many. Some keys move to the new ones.", 1, GroupLayout.MaxPartitions);

    private static readonly Option<long> RaiseAbove = CommonOptions.TokenNumber(
        "--raise-above", "Lift the tokens of all partitions above this number, after a move or a restore.", min: 1);

    private static readonly Option<(int Partition, string Member)> Choose = new("--choose")
    {
        Description = "Give a partition whose in-sync replicas are all gone to this member. Confirmed data that it lacks is lost.",
        HelpName = "PARTITION=MEMBER",
        CustomParser = ParseChoice,
    };

    private static readonly Option<bool> Reset = new("--reset")
    {
        Description = "Forget the count, the members and the in-sync replicas, or replace a damaged record. Stop all members first.",
    };

    private static readonly Option<int> Seat = CommonOptions.OptionalNumber(
        "--seat", "The member's seat, if several members have its name.", 0, GroupLayout.MaxMembers - 1);

    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        Option[] changes = [Drain, Resume, Release, Refresh, Grow, RaiseAbove, Choose, Reset];
        Command command = new("partitions", About) { election, Json, Watch, Key, All };
        foreach (Option option in changes.Append(Seat)) command.Add(option);
        ElectionPlace.AddTo(command);
        command.Validators.Add(result =>
        {
            if (Given(changes).Concat(Given(Watch, Key, All).Take(1)).ToArray() is [var one, var other, ..])
                result.AddError($"set only one of {one.Name} and {other.Name}");
            if (Given(Seat).Any() && !Given(Drain, Resume, Choose).Any())
                result.AddError($"{Seat.Name} works only with {Drain.Name}, {Resume.Name} or {Choose.Name}");

            IEnumerable<Option> Given(params Option[] options) => options.Where(option => result.GetResult(option) is { Implicit: false });
        });
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed, parsed.GetValue(election)!, cancellationToken));
        return command;
    }

    private static Option<string?> Member(string flag, string description) =>
        CommonOptions.Value(flag, "MEMBER", description, CommonOptions.Name);

    private static (int, string) ParseChoice(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        if (text.Split('=', 2) is [var number, { Length: > 0 } member]
            && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int partition)) return (partition, member);
        result.AddError($"--choose '{text}': it must be a partition's number and a member's name, as in 7=web-1");
        return default;
    }

    private static async Task<int> RunAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        using LeaderElection election = service.Open(parsed, name, options: null);
        GroupClient client = new(election, service.Place(parsed), parsed.GetResult(Seat) is null ? null : parsed.GetValue(Seat));
        if (parsed.GetValue(Watch)) return await WatchAsync(parsed, client, cancellationToken);
        try
        {
            if (await ChangeAsync(parsed, client, cancellationToken) is not { } done || parsed.GetValue(Json))
            {
                GroupView view = await client.ReadAsync(cancellationToken);
                return Show(parsed, await client.AddNamesAsync(view, cancellationToken));
            }

            Write([done]);
            return ExitCode.Done;
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            throw await LeaderCommand.ExplainAsync(exception, name, service, parsed, cancellationToken);
        }
    }

    /// <summary>Returns null if the user has requested no change.</summary>
    private static async Task<string?> ChangeAsync(ParseResult parsed, GroupClient client, CancellationToken stop)
    {
        if (parsed.GetValue(Drain) is { } drained) return await client.DrainAsync(drained, stop);
        if (parsed.GetValue(Resume) is { } resumed) return await client.ResumeAsync(resumed, stop);
        if (parsed.GetValue(Release) is { } released) return await client.ReleaseAsync(released, stop);
        if (parsed.GetValue(Refresh)) return await client.RefreshAsync(stop);
        if (parsed.GetValue(Grow) is > 0 and var count) return await client.GrowAsync(count, stop);
        if (parsed.GetValue(RaiseAbove) is > 0 and var token) return await client.RaiseAboveAsync(token, stop);
        if (parsed.GetValue(Choose) is (var number, { } chosen)) return await client.ChooseAsync(number, chosen, stop);
        return parsed.GetValue(Reset) ? await client.ResetAsync(stop) : null;
    }

    private static int Show(ParseResult parsed, GroupView view)
    {
        if (parsed.GetValue(Key) is { } key) return ShowKey(key, view, parsed.GetValue(Json));
        if (parsed.GetValue(Json)) Report.Json(view.Values());
        else Write(view.Lines(parsed.GetValue(All)));
        return ExitCode.Done;
    }

    /// <summary>Scripts rely on the first line and on the exit code, so neither depends on a name's state.</summary>
    private static int ShowKey(string key, GroupView view, bool isJson)
    {
        (bool hasOwner, string line, JsonObject values) = view.OwnerOf(key);
        NameRow? row = view.Names?.Find(key);
        values["status"] = row is null ? null : NameTableView.Values(row);
        Report.Line(isJson, OneLine.Of(line), values);
        if (row is not null && !isJson) Write([NameTableView.Describe(row)]);
        if (row is null && view.Names is { } names)
            Console.Error.WriteLine($"tenure: warning: {OneLine.Of(names.DescribeMissing(key))}");
        return hasOwner ? ExitCode.Done : ExitCode.Failed;
    }

    /// <summary>Only the first view reads the seats. Each later one was just written, so a member or an operator is active.</summary>
    private static async Task<int> WatchAsync(ParseResult parsed, GroupClient client, CancellationToken cancellationToken)
    {
        GroupView? last = null;
        await foreach (GroupSnapshot group in client.Group.ObserveAsync(cancellationToken))
        {
            if (group.Version == 0)
            {
                Console.Error.WriteLine($"tenure: waiting: {OneLine.Of(client.Missing)}");
                continue;
            }

            GroupView view = last is null ? await client.ViewAsync(group, cancellationToken) : new(client.Group.Name, group, []);
            if (last is null) Show(parsed, await client.AddNamesAsync(view, cancellationToken));
            else if (IsNew(view, last)) Show(parsed, view);
            else if (parsed.GetValue(Key) is null) Write(view.LinesSince(last.Group));
            last = view;
        }

        return ExitCode.Done;

        // Whether the view is shown whole, and not as a difference.
        bool IsNew(GroupView view, GroupView before) => parsed.GetValue(Key) is { } key
            ? !JsonNode.DeepEquals(view.OwnerOf(key).Values, before.OwnerOf(key).Values)
            : parsed.GetValue(Json);
    }

    private static void Write(IEnumerable<string> lines)
    {
        foreach (string line in lines) Console.WriteLine(OneLine.Of(line));
    }
}
