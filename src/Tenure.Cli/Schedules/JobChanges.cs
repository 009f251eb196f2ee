using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Jobs;

namespace Tenure.Cli.Schedules;

/// <summary>The options of <c>tenure schedule</c> that change a job.</summary>
/// <remarks>Each change returns what it has done, as the end of a sentence that begins with the job's name.</remarks>
internal sealed class JobChanges(ScheduledJob job, JobView before, CancellationToken cancellationToken)
{
    private static readonly Option<bool> RunNow = new("--run-now")
    {
        Description = "Ask the leader to start a run, also if the job is paused. It does not wait.",
    };

    private static readonly Option<DateTimeOffset?> RunAgain = new("--run-again")
    {
        Description = "Run a past tick again with its own time, such as 2027-01-31T01:30:00Z. It does not wait.",
        HelpName = "TICK",
        CustomParser = result => ParseTick(result, "--run-again"),
    };

    private static readonly Option<bool> RunFailed = new("--run-failed")
    {
        Description = "Run all failed ticks again, the oldest first, and of a tenant job for all tenants. It does not wait.",
    };

    private static readonly Option<bool> RunPaused = new("--run-paused")
    {
        Description = "Run the ticks that ended pauses have skipped, and of a tenant job for all tenants. It does not wait.",
    };

    private static readonly Option<DateTimeOffset?> From = new("--from")
    {
        Description = "The earliest tick for --run-failed, --run-paused or --dismiss.",
        HelpName = "TIME",
        CustomParser = result => ParseTick(result, "--from"),
    };

    private static readonly Option<DateTimeOffset?> To = new("--to")
    {
        Description = "The latest tick for those.",
        HelpName = "TIME",
        CustomParser = result => ParseTick(result, "--to"),
    };

    private static readonly Option<bool> AllowRepeats = new("--allow-repeats")
    {
        Description = "Also run a tick whose period may have had its effect already.",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Cancel the present run, or else the retry that waits. Its tick gets no further attempt.",
    };

    private static readonly Option<bool> Dismiss = new("--dismiss")
    {
        Description = "Stop reporting the ticks that have failed so far, and of a tenant job for all tenants. They stay undone.",
    };

    private static readonly Option<bool> Pause = new("--pause")
    {
        Description = "Suspend the planned ticks on all replicas, and of a tenant job for all tenants. A run in progress continues.",
    };

    private static readonly Option<bool> Resume = new("--resume")
    {
        Description = "End a pause. The ticks that were planned during it do not run.",
    };

    private static readonly Option<bool> Reset = new("--reset")
    {
        Description = "Count the ticks from now, after a wrong clock has started ticks of the future.",
    };

    private static readonly Option<string?> Rename = new("--rename")
    {
        Description = "Give the job a new name. Replicas with either name share its ticks.",
        HelpName = "NAME",
        CustomParser = result => CommonOptions.Name(result, "--rename: the name"),
    };

    public static IEnumerable<Option> Flags => [RunNow, RunAgain, RunFailed, RunPaused, Cancel, Dismiss, Pause, Resume, Reset, Rename];

    public static IEnumerable<Option> Modifiers => [From, To, AllowRepeats];

    /// <summary>Returns why the modifiers do not fit the change, or null.</summary>
    public static string? ProblemOf(CommandResult result)
    {
        if (Has(From, To) && !Has(RunFailed, RunPaused, Dismiss)) return "--from and --to need --run-failed, --run-paused or --dismiss";
        return Has(AllowRepeats) && !Has(RunNow, RunAgain, RunFailed, RunPaused, Reset)
            ? "--allow-repeats needs --run-now, --run-again, --run-failed, --run-paused or --reset"
            : null;

        bool Has(params Option[] options) => options.Any(option => result.GetResult(option) is { Implicit: false });
    }

    public static bool IsRequested(ParseResult parsed) => Flags.Any(flag => parsed.GetResult(flag) is { Implicit: false });

    /// <summary>Returns null if the command line asks for no change.</summary>
    public async Task<string?> ApplyAsync(ParseResult parsed)
    {
        (DateTimeOffset? from, DateTimeOffset? to) = (parsed.GetValue(From), parsed.GetValue(To));
        if (parsed.GetValue(AllowRepeats)) job = job.AllowRepeats();
        try
        {
            if (parsed.GetValue(RunFailed)) return Requested(await job.RunFailedTicksAsync(from, to, cancellationToken), "failed tick");
            if (parsed.GetValue(RunPaused)) return Requested(await job.RunPausedTicksAsync(from, to, cancellationToken), "paused tick");
            if (parsed.GetValue(RunNow)) return await RunNowAsync();
            if (parsed.GetValue(Cancel)) return await CancelAsync();
            if (parsed.GetValue(Dismiss)) return Dismissed(await job.DismissFailuresAsync(from, to, cancellationToken), from ?? to);
            if (parsed.GetValue(Pause)) return await PauseAsync();
            if (parsed.GetValue(Resume)) return await ResumeAsync();
            if (parsed.GetValue(Reset)) return await ResetAsync();
            if (parsed.GetValue(RunAgain) is { } tick) return await RunAgainAsync(tick);
            return parsed.GetValue(Rename) is { } name ? await RenameAsync(name) : null;
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient)
        {
            throw new UsageException(refusal.Message);
        }
        catch (ArgumentException refusal)
        {
            throw new UsageException(refusal.Message.Split(" (Parameter '")[0]);
        }
    }

    /// <summary>A time without an offset is refused, because it could be in UTC, the job's zone or this machine's.</summary>
    private static DateTimeOffset? ParseTick(ArgumentResult result, string flag)
    {
        string text = CommonOptions.Text(result);
        string[] formats = ["yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFK"];
        bool isTime = DateTime.TryParseExact(
            text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime tick);
        if (isTime && tick.Kind == DateTimeKind.Utc) return tick;
        result.AddError($"{flag} '{text}': it must be a planned instant with Z or an offset, such as 2027-01-31T01:30:00Z");
        return null;
    }

    private string WhenItStarts() => before switch
    {
        { IsRunning: true } => "when the present run has ended",
        { Leader: { } leader } => $"now on '{leader.CandidateId}'",
        { Set: { } set } => $"when a replica of the set '{set}' has the job and is free",
        _ => "when a replica leads it; nobody does now",
    };

    private async Task<string> RunNowAsync()
    {
        await job.RunNowOrRefuseAsync(cancellationToken);
        return $"will run {(before.IsRunning ? "again " : "")}{WhenItStarts()}";
    }

    private async Task<string> RunAgainAsync(DateTimeOffset tick)
    {
        await job.RunAgainAsync(tick, cancellationToken);
        bool waitsForRetry = before.Status.State.RetryAt is not null && before.Status.Runs[0].Tick.Time != tick;
        return $"will run {Tick.Format(tick)} again {(waitsForRetry ? "after the retries of its last tick" : WhenItStarts())}";
    }

    private async Task<string> CancelAsync()
    {
        if (!await job.CancelRunAsync(cancellationToken)) return "has no run to cancel";
        return before.IsRunning
            ? $"is asked to cancel its run on '{before.Leader!.CandidateId}'; that tick gets no further attempt"
            : before.Status.State is { RetryAt: null, Reruns: null } ? "will not run the requested ticks, which stay listed"
            : "will not start the attempt that was waiting";
    }

    private string Requested(TickActionResult result, string noun)
    {
        if (result.Ticks == 0) return $"has no {noun} to run, or all of them already wait";
        string when = before.Status.IsPaused ? " when it is resumed" : "";
        return $"will run {Figures.Count(result.Ticks, noun)}{OfTenants(result)}{when}{Omitted(result)}";
    }

    private string Dismissed(TickActionResult result, DateTimeOffset? limit)
    {
        int lost = limit is null ? before.Status.LostTicks.Count : 0;
        if (result.Ticks == 0 && (limit is not null || before.Status.Snapshot.HasTenants)) return "has no failed tick to dismiss";
        string failed = result.Ticks > lost ? Figures.Count(result.Ticks - lost, "failed tick") : "earlier failures";
        return $"no longer reports its {failed}{(lost > 0 ? $" and {Figures.Count(lost, "lost tick")}" : "")}{OfTenants(result)}"
            + Omitted(result);
    }

    private string OfTenants(TickActionResult result) =>
        before.Status.Snapshot.HasTenants ? $" of {Figures.Count(result.Jobs, "tenant")}" : "";

    /// <summary>It goes to the standard error, so that it also shows beside JSON.</summary>
    private static string Omitted(TickActionResult result)
    {
        foreach ((string reason, int jobs, string example) in result.Omissions)
            Console.Error.WriteLine(OneLine.Of($"tenure: ticks left out in {Figures.Count(jobs, "job")}, as in '{example}': {reason}"));
        return result.Omissions is [] ? "" : "; others are left out";
    }

    private async Task<string> PauseAsync()
    {
        await job.PauseAsync(cancellationToken);
        string result = before.Status.IsPaused ? "was already paused" : "is paused";
        return result + (before.Status.Snapshot.HasTenants ? " for all tenants" : "")
            + (before.IsRunning ? "; the present run continues" : "");
    }

    private async Task<string> ResumeAsync()
    {
        await job.ResumeAsync(cancellationToken);
        return before.Status.IsPaused ? "is resumed" : "was not paused";
    }

    private async Task<string> ResetAsync()
    {
        await job.ResetAsync(cancellationToken);
        return (await job.GetStatusAsync(cancellationToken))?.State is { } after && after.Cursor < before.Status.State.Cursor
            ? "is reset, and counts its ticks from now" + (after.EarlyTicks is { } early ? $"; it skips {RunText.Ticks(early)}" : "")
            : "needs no reset: no tick of the future has started";
    }

    private async Task<string> RenameAsync(string name)
    {
        await job.RenameAsync(name, cancellationToken);
        return $"is renamed to '{name}'; both names work, and its election and fences stay '{before.Status.Election}'";
    }
}
