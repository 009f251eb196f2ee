using System.Collections.Concurrent;
using System.Data;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Compares generated jobs with the same programs without Tenure: see docs/dev/verification.md.</summary>
public sealed class GeneratedJobTests(ITestOutputHelper output)
{
    private const int UsualCount = 300;
    private const int MaxShrunkPerCheck = 3;

    [SkippableTheory]
    [Trait("Category", "Liveness")]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public async Task Generated_jobs_have_one_whole_effect(Engine engine)
    {
        IEnumerable<int> all = Search.ChosenSeeds() ?? Enumerable.Range(1, TestRun.Choose(UsualCount, 4000));
        int[] seeds = [.. all.Where(seed => JobGenerator.EngineOf(seed) == engine)];
        ConcurrentQueue<(string Check, int Seed)> failed = [];
        ConcurrentQueue<string> shrunk = [], wrong = [];
        int attempts = 0, disturbed = 0;

        await Search.RunAsync(engine, seeds, Tables.CreateAsync, async (lane, seed) =>
        {
            JobTrial trial = await JobTrial.RunAsync(JobGenerator.Generate(seed), lane);
            Interlocked.Add(ref attempts, trial.Attempts.Count);
            Interlocked.Add(ref disturbed, trial.Attempts.Count(attempt => attempt.IsDisturbed));
            if (trial.Oracle.Error is { } error) wrong.Enqueue($"{trial.Job}{error}");
            if (trial.FailedCheck is not { } check) return;
            bool isPrinted = failed.Count(other => other.Check == check) < MaxShrunkPerCheck;
            failed.Enqueue((check, seed));
            if (isPrinted) shrunk.Enqueue($"{await Shrinker.ShrinkAsync(trial)}");
        });

        output.WriteLine(
            $"{engine}: {seeds.Length} applications, {wrong.Count} that fail without Tenure, {attempts} attempts, "
            + $"{disturbed} with a fault, {failed.Count} applications with a violation");
        IEnumerable<string> summary = failed.GroupBy(each => each.Check, each => each.Seed)
            .Select(group => $"{group.Key}: seeds {string.Join(' ', group.Order())}");
        string advice = $"Rerun one with {Search.SeedsVariable}=SEED. Shrunk programs follow.";
        if (!failed.IsEmpty) Assert.Fail(string.Join("\n\n", [.. summary, advice, .. shrunk]));

        // Such programs are not judged, so many of them would make the search pass without testing anything.
        wrong.Count.ShouldBeLessThanOrEqualTo(1 + (seeds.Length / 25), wrong.FirstOrDefault());
    }

    /// <summary>Its changes remain unsaved, for which a job without a fault is refused and not retried.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public Task An_atomic_job_that_hides_a_fault_of_its_save_keeps_its_attempts()
    {
        Statement[] faults = [JobFaults.Cancellations[(int)Cancellation.Timeout], JobFaults.Loss(roundTrip: 2, Delivery.LoseRequest)];
        return Search.RunAsync(Engine.Postgres, [0], Tables.CreateAsync, async (lane, seed) =>
        {
            List<JobTrial> trials = [];
            foreach (Statement fault in faults)
            {
                JobApplication job = new(seed, Engine.Postgres, Form.Atomic, Habits.IgnoresErrors)
                {
                    Isolation = IsolationLevel.Unspecified,
                    Attempts = 2,
                    Sequel = Sequel.None,
                    Statements = [Subject.Counters.Read, Subject.Counters.Changes[0], Statements.Writes[0], fault, Statements.Save],
                };
                trials.Add(await JobTrial.RunAsync(job, lane));
            }

            trials.Where(trial => trial.FailedCheck is not null || trial.Attempts is not [{ HasSucceeded: false }, _]).ShouldBeEmpty();
        });
    }

    [Fact]
    public void The_usual_seeds_use_every_sound_statement()
    {
        IEnumerable<Statement> used =
            Enumerable.Range(1, UsualCount).SelectMany(seed => JobGenerator.Generate(seed).Statements);
        IEnumerable<Statement> all = Subject.All.SelectMany(subject => subject.Changes.Append(subject.Read))
            .Concat([.. Statements.Reads, .. Statements.Writes, .. Statements.Joins]);

        all.ExceptBy(used.Select(statement => statement.Text), statement => statement.Text).ShouldBeEmpty();
    }
}
