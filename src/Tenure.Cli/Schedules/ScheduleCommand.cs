using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Jobs;

namespace Tenure.Cli.Schedules;

/// <summary>Lists, shows and controls scheduled jobs.</summary>
internal static class ScheduleCommand
{
    private const string About = $"""
        List the scheduled jobs, or show and control one of them.

        A job is one of `tenure run --schedule`, or of AddJobs or RunOnSchedule in a .NET program.
        The exit code is 2 if there is no such job or it refuses the change, and 1 if the service does not respond or a
        job's record cannot be read.

        {ElectionPlace.About}
        """;

    private static readonly Argument<string?> Job = new("JOB")
    {
        Description = "The job's name. Without it, all jobs are listed.",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result => CommonOptions.Name(result, "the job's name"),
    };

    private static readonly Option<string?> Set = new("--set")
    {
        Description = "List only the jobs of this set of AddJobs. It needs no permission to enumerate the store.",
        HelpName = "NAME",
        CustomParser = result => CommonOptions.Name(result, "--set: the name"),
    };

    private static readonly Option<bool> History = new("--history")
    {
        Description = "Show all runs that the job keeps, with their error messages, instead of the last 20.",
    };

    private static readonly Option<bool> Json = CommonOptions.Json();

    public static Command Create()
    {
        Command command = new("schedule", About) { Job, Json, Set, History };
        foreach (Option flag in JobChanges.Flags) command.Add(flag);
        ElectionPlace.AddTo(command);
        command.Validators.Add(Validate);
        command.SetAction((parsed, cancellationToken) => parsed.GetValue(Job) is { } name
            ? RunAsync(parsed, name, cancellationToken)
            : JobTable.ShowAsync(parsed, parsed.GetValue(Set), parsed.GetValue(Json), cancellationToken));
        return command;
    }

    /// <summary>Explains why an election of jobs has no leader. Returns null for any other election.</summary>
    public static async Task<string?> ExplainVacancyAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        string name = election.Name;
        try
        {
            return await new ScheduledJob(election).GetStatusAsync(cancellationToken) switch
            {
                { } job when job.Election != name =>
                    $"'{name}' is a renamed job, whose election is '{job.Election}'; `tenure schedule {name}` shows its leader",
                { State.Set: { } set } =>
                    $"'{name}' is a job of the set '{set}', and has a leader only around a run; `tenure schedule {name}` shows it",
                null when await new JobCatalog(election).ExistsAsync(cancellationToken) =>
                    $"'{name}' is a job set; `tenure schedule --set {name}` lists its jobs",
                _ => null,
            };
        }
        catch (LeaderElectionException)
        {
            return null; // The user of an election needs no permission for records.
        }
    }

    private static void Validate(CommandResult result)
    {
        Option[] given = [.. JobChanges.Flags.Append(History).Where(flag => result.GetResult(flag) is { Implicit: false })];
        bool hasName = result.GetResult(Job) is { Tokens.Count: > 0 };
        if (given is [var one, var other, ..]) result.AddError($"set only one of {one.Name} and {other.Name}");
        else if (given is [var flag] && !hasName) result.AddError($"{flag.Name} needs the name of a job");
        else if (hasName && result.GetResult(Set) is not null)
            result.AddError($"{Set.Name} is only for the list; a job's name is enough to find it");
    }

    private static async Task<int> RunAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        using LeaderElection election = ElectionPlace.Of(parsed).Open(parsed, name, options: null);
        ScheduledJob job = new(election);
        JobView view = await ReadAsync(parsed, election, cancellationToken);
        if (parsed.GetValue(History)) view = view with { Runs = await job.GetHistoryAsync(cancellationToken) };
        string? done = await new JobChanges(job, view, cancellationToken).ApplyAsync(parsed);

        if (!parsed.GetValue(Json))
            foreach (string line in done is null ? view.Lines() : [$"'{name}' {done}"]) Console.WriteLine(OneLine.Of(line));
        else if (parsed.GetValue(JobChanges.Remove)) Report.Json(new() { ["job"] = view.Status.Name, ["removed"] = true });
        else Report.Json((done is null ? view : await ReadAsync(parsed, election, cancellationToken)).Values());
        return ExitCode.Done;
    }

    private static async Task<JobView> ReadAsync(ParseResult parsed, LeaderElection election, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        LeaderInfo? leader = await LeaderCommand.GetLeaderAsync(election, service, parsed, cancellationToken);
        if (await new ScheduledJob(election).GetStatusAsync(cancellationToken) is not { } status)
        {
            string reason = await ExplainVacancyAsync(election, cancellationToken) ?? (leader is null
                ? "check the name and the backend; `tenure schedule` without a name lists the jobs"
                : $"'{leader.CandidateId}' leads this election, but has stored no schedule");
            throw new CommandFailedException($"there is no job '{election.Name}' {service.Place(parsed)}: {reason}", ExitCode.WrongUsage);
        }

        if (status.Election != election.Name)
        {
            using LeaderElection original = election.OpenJob(status.Election);
            leader = await LeaderCommand.GetLeaderAsync(original, service, parsed, cancellationToken);
        }

        return new JobView(status, leader, TimeProvider.System.GetUtcNow());
    }
}
