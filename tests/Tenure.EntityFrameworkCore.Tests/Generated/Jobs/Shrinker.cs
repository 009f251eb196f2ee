using System.Data;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Removes each part of an application without which the same check still fails.</summary>
internal static class Shrinker
{
    public static async Task<JobTrial> ShrinkAsync(JobTrial failed)
    {
        // Each further trial would wait for its deadline.
        if (failed.FailedCheck == "stalled") return failed;
        foreach (Func<JobApplication, JobApplication> simplify in Simplifications(failed.Job))
        {
            JobApplication simpler = simplify(failed.Job);
            if (simpler == failed.Job) continue;
            JobTrial trial = await JobTrial.RunAsync(simpler, failed.Lane);
            if (trial.FailedCheck == failed.FailedCheck) failed = trial;
        }

        return failed;
    }

    private static IEnumerable<Func<JobApplication, JobApplication>> Simplifications(JobApplication original)
    {
        yield return job => job with { Deployment = null };
        yield return job => job with { Sequel = Sequel.None };
        yield return job => job with { Isolation = IsolationLevel.Unspecified };
        foreach (Habits habit in Enum.GetValues<Habits>())
            yield return job => job with { Habits = job.Habits & ~habit };
        foreach (int removed in Enumerable.Range(0, original.Statements.Count).Reverse())
            yield return job => job with { Statements = [.. job.Statements.Where((_, index) => index != removed)] };
    }
}
