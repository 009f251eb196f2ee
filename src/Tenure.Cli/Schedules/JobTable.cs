using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Output;
using Tenure.Jobs;

namespace Tenure.Cli.Schedules;

/// <summary><c>tenure schedule</c> without a name: one line for each job.</summary>
internal static class JobTable
{
    /// <summary>A connection needs the name of an election. Nothing is written under it.</summary>
    private const string AnyElection = "jobs";

    private const string Advice = "To list one job set without enumerating the backend, add --set NAME";

    public static async Task<int> ShowAsync(ParseResult parsed, string? set, bool json, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        using LeaderElection election = service.Open(parsed, set ?? AnyElection, options: null);
        // Reading many jobs takes time, which must not make the first of them overdue.
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        JobListing found = set is null
            ? await JobListing.OfStoreAsync(election, Advice, cancellationToken)
            : await JobListing.OfSetAsync(election, registered: [], cancellationToken);
        if (set is not null && found.Jobs.Count == 0 && !await new JobCatalog(election).ExistsAsync(cancellationToken))
        {
            throw new UsageException(
                $"there is no job set '{set}' {service.Place(parsed)}: give the name that the program passes to AddTenure");
        }

        await Task.WhenAll(found.Jobs.Select(job => RunnerWatch.WaitAsync(election, job, cancellationToken)));
        found = await found.WithLeadersAsync(election, cancellationToken);
        if (json) Report.Json(new() { ["jobs"] = new JsonArray([.. found.Jobs.Select(job => Values(job, now))]) });
        else if (found.Jobs.Count == 0) Console.WriteLine(OneLine.Of($"no jobs {service.Place(parsed)}"));
        else Console.WriteLine(string.Join(Environment.NewLine, Lines(found, now).Select(OneLine.Of)));

        if (found.Unnamed > 0)
        {
            Console.Error.WriteLine(
                $"tenure: up to {Figures.Count(found.Unnamed, "job")} may be missing, because this backend has only a digest "
                + "of a long or unusual name, and no job set lists it; `tenure schedule NAME` shows such a job");
        }

        return found.Jobs.Where(job => job.State is null).ToArray() is [var first, ..] unreadable
            ? throw new CommandFailedException($"cannot read {Figures.Count(unreadable.Length, "job")}: {first.Note}")
            : ExitCode.Done;
    }

    private static IEnumerable<string> Lines(JobListing found, DateTimeOffset now) => TextTable.Of(
    [
        ["JOB", "SET", "SCHEDULE", "NEXT TICK", "LAST TICK", "RESULT", "PROBLEMS"],
        .. found.Jobs.Select(job => job.State is null
            ? [job.Name, "-", "-", "-", "-", "-", "unreadable"]
            : JobView.InList(job, now).Row()),
    ]);

    private static JsonObject Values(JobSnapshot job, DateTimeOffset now) => job.State is null
        ? new() { ["job"] = job.Name, ["problems"] = new JsonArray("unreadable"), ["error"] = job.Note }
        : JobView.InList(job, now).Summary();
}
