using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Cli.Schedules;

/// <summary>Lists, shows and controls scheduled jobs.</summary>
internal static class ScheduleCommand
{
    private const string About = """
        List the scheduled jobs, or show and control one of them.

        A job is one of `tenure run --schedule`, or of AddTenure in a .NET program.
        The exit code is 2 if there is no such job or it refuses the change, and 1 if the service does not respond or a
        job's record cannot be read.
        """;

    private static readonly Argument<string?> Job = new("JOB")
    {
        Description = "The job's name, or JOB:TENANT for one tenant. Without it, all jobs are listed.",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result => CommonOptions.Name(result, "the job's name"),
    };

    private static readonly Option<string?> Set = new("--set")
    {
        Description = "List only the jobs of the application with this name in AddTenure. It needs no permission to enumerate the backend.",
        HelpName = "NAME",
        CustomParser = result => CommonOptions.Name(result, "--set: the name"),
    };

    private static readonly Option<bool> History = new("--history")
    {
        Description = "Show all runs that the job keeps, with their error messages, instead of the last 20.",
    };

    private static readonly Option<bool> Remove = new("--remove")
    {
        Description = "Remove a job that no replica has any more, or a former tenant's, with its runs and error messages.",
    };

    private static readonly Option<string?> Expect = new("--expect")
    {
        Description = "Make the change only if what it is about is the same as in this version of the job, which its status shows.",
        HelpName = "VERSION",
        CustomParser = ParseVersion,
    };

    private static readonly Option<bool> Json = CommonOptions.Json();

    public static Command Create()
    {
        Command command = new("schedule", About) { Job, Json, Set, History };
        foreach (Option flag in JobChanges.Flags.Concat(JobChanges.Modifiers).Append(Remove).Append(Expect)) command.Add(flag);
        command.Add(ClockFlag.NoCheck);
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
            return await new ScheduledJob(election).ReadStatusAsync(withTenants: false, cancellationToken) switch
            {
                { Snapshot.HasTenants: true } => $"'{name}' is a job with tenants, each of which has its own election",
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
        Option[] given = [.. JobChanges.Flags.Concat([Remove, History]).Where(flag => result.GetResult(flag) is { Implicit: false })];
        bool hasName = result.GetResult(Job) is { Tokens.Count: > 0 };
        if (given is [var one, var other, ..]) result.AddError($"set only one of {one.Name} and {other.Name}");
        else if (given is [var flag] && !hasName) result.AddError($"{flag.Name} needs the name of a job");
        else if (result.GetResult(Expect) is not null && (given is [] || given[0] == History))
            result.AddError($"{Expect.Name} needs a change, such as --run-again");
        else if (JobChanges.ProblemOf(result) is { } problem) result.AddError(problem);
        else if (hasName && result.GetResult(Set) is not null)
            result.AddError($"{Set.Name} is only for the list; a job's name is enough to find it");
    }

    private static async Task<int> RunAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        string stored = await FindStoredNameAsync(parsed, name, cancellationToken);
        using LeaderElection election = ElectionPlace.Of(parsed).Open(parsed, stored, options: null);
        if (parsed.GetValue(Remove)) return await RemoveAsync(parsed, election, cancellationToken);

        ScheduledJob job = Open(parsed, election);
        JobView view = await ReadAsync(parsed, election, isShown: !JobChanges.IsRequested(parsed), cancellationToken);
        if (!JobChanges.IsRequested(parsed) && await RunnerWatch.WaitAsync(election, view.Status.Snapshot, cancellationToken))
            view = await ReadAsync(parsed, election, isShown: true, cancellationToken);
        if (parsed.GetValue(History)) view = view with { Runs = await job.GetHistoryAsync(cancellationToken) };
        if (JobChanges.IsRequested(parsed)) await ClockFlag.ThrowIfWrongAsync(election, cancellationToken);
        string? done = await new JobChanges(job, view, cancellationToken).ApplyAsync(parsed);

        if (!parsed.GetValue(Json))
            foreach (string line in done is null ? view.Lines() : [$"'{name}' {done}"]) Console.WriteLine(OneLine.Of(line));
        else Report.Json((done is null ? view : await ReadAsync(parsed, election, isShown: true, cancellationToken)).Values());
        return ExitCode.Done;
    }

    private static string ParseVersion(ArgumentResult result)
    {
        string text = CommonOptions.Text(result).Trim();
        if (JobVersion.Parse(text) is null) result.AddError("--expect: it is not a job's version; copy that from `tenure schedule JOB`");
        return text;
    }

    private static ScheduledJob Open(ParseResult parsed, LeaderElection election) =>
        parsed.GetValue(Expect) is { } version ? new ScheduledJob(election).IfUnchanged(version) : new(election);

    /// <summary>Finds a tenant's job also by the name that the list shows, in which the tenant is not encoded.</summary>
    private static async Task<string> FindStoredNameAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        IEnumerable<int> colons = Enumerable.Range(0, name.Length).Where(index => name[index] == ':');
        string[] names = [.. colons.Select(colon => TenantJobName.Of(name[..colon], name[(colon + 1)..])).Prepend(name).Distinct()];
        foreach (string candidate in names.Length > 1 ? names : [])
        {
            using LeaderElection election = ElectionPlace.Of(parsed).Open(parsed, candidate, options: null);
            try
            {
                using JobHandle job = await JobHandle.OpenAsync(election, candidate, cancellationToken);
                if (job.State is not null) return candidate;
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                // The store may forbid such a name.
            }
        }

        return name;
    }

    private static async Task<int> RemoveAsync(ParseResult parsed, LeaderElection election, CancellationToken cancellationToken)
    {
        LeaderInfo? leader = await LeaderCommand.GetLeaderAsync(election, ElectionPlace.Of(parsed), parsed, cancellationToken);
        using JobHandle job = await JobAlias.OpenAsync(election, election.Name, formerName: null, cancellationToken);
        if (job.State is null) throw await NoSuchJobAsync(parsed, election, leader, cancellationToken);
        try
        {
            await Open(parsed, election).RemoveOrRefuseAsync(cancellationToken);
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient)
        {
            throw new UsageException(refusal.Message);
        }

        if (parsed.GetValue(Json)) Report.Json(new() { ["job"] = job.State.Name ?? job.Name, ["removed"] = true });
        else Console.WriteLine(OneLine.Of($"'{election.Name}' is removed, and its runs and error messages are cleared"));
        return ExitCode.Done;
    }

    private static async Task<CommandFailedException> NoSuchJobAsync(
        ParseResult parsed, LeaderElection election, LeaderInfo? leader, CancellationToken cancellationToken)
    {
        using JobHandle job = await JobAlias.OpenAsync(election, election.Name, formerName: null, cancellationToken);
        string reason = await ExplainVacancyAsync(election, cancellationToken) ?? job.State switch
        {
            { IsForgotten: true } => "it was removed, and has no history left",
            { IsRemoved: true } => $"it has left, but its history is still stored; {Remove.Name} clears that",
            _ when leader is not null => $"'{leader.CandidateId}' leads this election, but has stored no schedule",
            _ => "check the name and the backend; `tenure schedule` without a name lists the jobs",
        };
        return new UsageException($"there is no job '{election.Name}' {ElectionPlace.Of(parsed).Place(parsed)}: {reason}");
    }

    private static async Task<JobView> ReadAsync(
        ParseResult parsed, LeaderElection election, bool isShown, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        LeaderInfo? leader = await LeaderCommand.GetLeaderAsync(election, service, parsed, cancellationToken);

        // A pause must not wait for the records of thousands of tenants.
        JobStatus status = await new ScheduledJob(election).ReadStatusAsync(withTenants: isShown, cancellationToken)
            ?? throw await NoSuchJobAsync(parsed, election, leader, cancellationToken);
        if (status.Election != election.Name)
        {
            using LeaderElection original = election.OpenJob(status.Election);
            leader = await LeaderCommand.GetLeaderAsync(original, service, parsed, cancellationToken);
        }

        return JobView.OfOne(status, leader, TimeProvider.System.GetUtcNow());
    }
}
