using System.CommandLine;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Schedules;

/// <summary>Shows and controls a scheduled job.</summary>
internal static class ScheduleCommand
{
    private const string About = $"""
        Show a scheduled job's next ticks and last runs, or run, pause or resume it.

        The job is one of `tenure run --schedule`, or of RunOnSchedule in a .NET program. Its name is that of its election.
        The exit code is 2 if there is no such job, and 1 if the service does not respond.

        {ElectionPlace.About}
        """;

    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        Option<bool> json = CommonOptions.Json();
        (Option<bool> Flag, Change Apply)[] changes =
        [
            (new("--run-now") { Description = "Ask the leader to start a run, also if the job is paused. It does not wait." }, RunNowAsync),
            (new("--pause") { Description = "Suspend the planned ticks on all replicas. A run in progress continues." }, PauseAsync),
            (new("--resume") { Description = "End a pause. The ticks that were planned during it do not run." }, ResumeAsync),
            (new("--reset") { Description = "Count the ticks from now, after a wrong clock has started ticks of the future." }, ResetAsync),
        ];
        Command command = new("schedule", About) { election, json };
        foreach ((Option<bool> flag, _) in changes) command.Add(flag);
        ElectionPlace.AddTo(command);
        command.Validators.Add(result =>
        {
            if (changes.Where(change => result.GetResult(change.Flag) is { Implicit: false }).ToArray() is [var one, var other, ..])
                result.AddError($"set only one of {one.Flag.Name} and {other.Flag.Name}");
        });
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed,
            parsed.GetValue(election)!,
            changes.FirstOrDefault(change => parsed.GetValue(change.Flag)).Apply,
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    /// <summary>Changes the job, and returns what it has done, as the end of a sentence that begins with the job's name.</summary>
    private delegate Task<string> Change(ScheduledJob job, JobView before, CancellationToken cancellationToken);

    private static async Task<int> RunAsync(ParseResult parsed, string name, Change? change, bool json, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        using LeaderElection election = service.Open(parsed, name, options: null);
        ScheduledJob job = new(election);
        JobView view = await ReadAsync();
        string? done = change is null ? null : await change(job, view, cancellationToken);

        if (json) Report.Json((done is null ? view : await ReadAsync()).Values());
        else foreach (string line in done is null ? view.Lines() : [$"'{name}' {done}"]) Console.WriteLine(OneLine.Of(line));
        return ExitCode.Done;

        async Task<JobView> ReadAsync()
        {
            LeaderInfo? leader = await LeaderCommand.GetLeaderAsync(election, service, parsed, cancellationToken);
            JobStatus status = await job.GetStatusAsync(cancellationToken) ?? throw new CommandFailedException(
                $"there is no job '{name}' {service.Place(parsed)}: " + (leader is null
                    ? "check the name and the backend; a job exists when a replica has led it"
                    : $"'{leader.CandidateId}' leads this election, but has stored no schedule"),
                ExitCode.WrongUsage);
            return new JobView(name, status, leader, TimeProvider.System.GetUtcNow());
        }
    }

    private static async Task<string> RunNowAsync(ScheduledJob job, JobView before, CancellationToken cancellationToken)
    {
        await job.RunNowAsync(cancellationToken);
        return before.Leader is null ? "will run when a replica leads it; nobody does now"
            : before.IsRunning ? "will run again when the present run has ended"
            : $"will run now on '{before.Leader.CandidateId}'";
    }

    private static async Task<string> PauseAsync(ScheduledJob job, JobView before, CancellationToken cancellationToken)
    {
        await job.PauseAsync(cancellationToken);
        return (before.Status.IsPaused ? "was already paused" : "is paused") + (before.IsRunning ? "; the present run continues" : "");
    }

    private static async Task<string> ResumeAsync(ScheduledJob job, JobView before, CancellationToken cancellationToken)
    {
        await job.ResumeAsync(cancellationToken);
        return before.Status.IsPaused ? "is resumed" : "was not paused";
    }

    private static async Task<string> ResetAsync(ScheduledJob job, JobView before, CancellationToken cancellationToken)
    {
        await job.ResetAsync(cancellationToken);
        return before.Status.State.NeedsReset(before.Now.ToUnixTimeMilliseconds())
            ? $"is reset; its ticks up to {Tick.Format(before.Cursor)} can start again"
            : "needs no reset: no tick of the future has started";
    }
}
