using System.Collections.Concurrent;
using System.Data.Common;
using Tenure.Repair;

namespace Tenure;

/// <summary>What a repair would change. It never lowers a fence or a token.</summary>
public sealed class RepairPlan
{
    /// <summary>Each step takes a connection from the application's pool.</summary>
    private const int MaxParallelSteps = 16;

    internal RepairPlan(int compared, IReadOnlyList<RepairStep> steps, IReadOnlyList<string> omissions)
    {
        Compared = compared;
        Steps = steps;
        Omissions = omissions;
    }

    /// <summary>The number of elections, jobs and groups that were compared.</summary>
    public int Compared { get; }

    /// <summary>One step for each problem; empty if nothing needs a repair.</summary>
    public IReadOnlyList<RepairStep> Steps { get; }

    /// <summary>What could not be compared, and why.</summary>
    public IReadOnlyList<string> Omissions { get; }

    /// <summary>Checks the permissions for all steps, and then applies those that it can. Replicas may keep running.</summary>
    /// <returns>The number of steps that were applied.</returns>
    /// <exception cref="LeaderElectionException">A check or a step has failed. Make a new plan to repair what is left.</exception>
    public async Task<int> ApplyAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        RepairStep[] steps = [.. Steps.Where(step => step.CanApply)];
        foreach (RepairTarget target in steps.Select(step => step.Target).Distinct())
            await target.Owner.Clock.ThrowUnlessRightAsync(cancellationToken);
        if (await RunAsync(steps, step => step.CheckAsync, cancellationToken) is (_, { } refusal))
            throw new LeaderElectionException($"Nothing was changed: {refusal.Message}", refusal.IsTransient, refusal);

        // Only a lift shows that the login may create a lease, so lifts come first.
        int applied = 0;
        ILookup<bool, RepairStep> isLift = steps.ToLookup(step => step.Problem == Difference.FenceAheadKind);
        foreach (IEnumerable<RepairStep> alike in new[] { isLift[true], isLift[false] })
        {
            (int done, LeaderElectionException? failure) = await RunAsync(alike, ApplyAndLog, cancellationToken);
            applied += done;
            if (failure is null) continue;
            throw new LeaderElectionException(
                $"The repair has stopped after {applied} of {steps.Length} steps, and can be repeated: {failure.Message}",
                failure.IsTransient,
                failure);
        }

        return applied;
    }

    /// <summary>Returns null for an exception that no store or fence is expected to throw.</summary>
    internal static LeaderElectionException? FailureOf(string name, Exception exception)
    {
        bool? isTransient = exception switch
        {
            LeaderElectionException failure => failure.IsTransient,
            DbException failure => failure.IsTransient,
            FenceException => false,
            TimeoutException or IOException or System.Net.Sockets.SocketException => true,
            _ => null,
        };
        return isTransient is null ? null : new($"'{name}': {OneLine.Of(exception.Message)}", isTransient.Value, exception);
    }

    private static Func<CancellationToken, Task> ApplyAndLog(RepairStep step) => async cancellationToken =>
    {
        await step.ApplyAsync!(cancellationToken);
        step.Target.Owner.Context.Log.Repaired(step.Name, step.Problem, step.Action);
    };

    /// <summary>Starts no further step after a failure.</summary>
    private static async Task<(int Done, LeaderElectionException? Failure)> RunAsync(
        IEnumerable<RepairStep> steps, Func<RepairStep, Func<CancellationToken, Task>?> actionOf, CancellationToken cancellationToken)
    {
        int done = 0;
        ConcurrentQueue<LeaderElectionException> failures = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = MaxParallelSteps, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(steps.TakeWhile(_ => failures.IsEmpty), parallel, RunOneAsync);
        return (done, failures.FirstOrDefault());

        async ValueTask RunOneAsync(RepairStep step, CancellationToken ended)
        {
            LeaderElection owner = step.Target.Owner;
            using TimeoutScope timeout = owner.Runtime.StartTimeout(RepairTarget.TimeoutOf(owner), ended);
            try
            {
                if (actionOf(step) is { } action) await action(timeout.Token);
                Interlocked.Increment(ref done);
            }
            catch (Exception) when (timeout.IsExpired)
            {
                failures.Enqueue(new(
                    $"'{step.Name}': the step has timed out. If a leader or a run holds it up, use `tenure resign`", isTransient: true));
            }
            catch (Exception exception) when (FailureOf(step.Name, exception) is { } failure)
            {
                failures.Enqueue(failure);
            }
        }
    }
}
