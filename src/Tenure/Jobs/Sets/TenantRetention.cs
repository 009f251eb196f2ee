using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>Forgets the tenants that left a set longer ago than <see cref="JobSetOptions.TenantRetention"/> (ADR 71).</summary>
/// <param name="dispatcher">Has the set, its clock and its present jobs.</param>
/// <param name="period">The retention period.</param>
/// <param name="pollInterval">How often the clock is read, which costs no request.</param>
internal sealed class TenantRetention(JobDispatcher dispatcher, TimeSpan period, TimeSpan pollInterval)
{
    private const int PassesPerPeriod = 10;

    private readonly JobCatalog _catalog = new(dispatcher.Set);
    private readonly long _interval = Math.Min((long)period.TotalMilliseconds / PassesPerPeriod, TimeSpan.MillisecondsPerDay);
    private long _lastPass;

    /// <summary>Whether this replica has begun a pass, and must finish it.</summary>
    private bool _isClaimed;

    private volatile ElectionProblem? _problem;

    /// <summary>Why this replica's last pass has left tenants out.</summary>
    public ElectionProblem? Problem => _problem;

    private LeaderElection Set => dispatcher.Set;

    /// <summary>It ends only with the cancellation.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Set.Runtime.DelayAsync(pollInterval, stopping);
            if (!_isClaimed && Math.Abs(dispatcher.Now - _lastPass) < _interval) continue;
            if (await Set.Clock.CheckAsync(stopping) is not null) continue;
            try
            {
                if (!_isClaimed) (_isClaimed, _lastPass) = await _catalog.TryClaimRetentionAsync(dispatcher.Now, _interval, stopping);
                Report(_isClaimed ? await ForgetExpiredAsync(stopping) : null);
                _isClaimed = false;
            }
            catch (LeaderElectionException exception)
            {
                Report(exception.Message);
            }
        }
    }

    /// <summary>It reads one record at a time, so that it delays no tick. Returns why it has left some out, or null.</summary>
    private async Task<string?> ForgetExpiredAsync(CancellationToken stopping)
    {
        IReadOnlyList<string?> stored = await ((ServiceRecord)Set.OpenRecord(ScheduleFormat.Key)).ListElectionsAsync(stopping);
        string? problem = stored.Contains(null) ? "the backend has only digests of some names; remove those jobs by name" : null;
        int count = 0;
        foreach (string name in JobListing.NamesIn(stored).Where(MayHaveLeft))
        {
            try
            {
                if (await TryForgetAsync(name, stopping)) count++;
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                problem ??= exception.Message;
            }
        }

        if (count > 0) Set.Context.Log.TenantsForgotten(Set.Name, count, period);
        return problem;
    }

    private bool MayHaveLeft(string name) => TenantJobName.Split(name).Source.Length > 0 && dispatcher.Find(name) is null;

    private async Task<bool> TryForgetAsync(string name, CancellationToken stopping)
    {
        using JobHandle job = await JobHandle.OpenAsync(Set, name, stopping);
        if (job.State is not { IsRemoved: true, IsForgotten: false } state || state.Set != Set.Name) return false;
        long now = dispatcher.Now;
        await Set.Clock.ThrowUnlessRightAsync(stopping);

        // The time of the removal cannot be used: version 0.1.878 stores none.
        if (state.RetainedSince is not { } since || since - now > TimeSpan.MillisecondsPerDay)
        {
            await job.TryWriteAsync(state with { RetainedSince = now }, stopping);
            return false;
        }

        if (now - since < period.TotalMilliseconds || await job.GetLivingLeaderAsync(stopping) is not null) return false;
        return await JobRemoval.ForgetAsync(job, stopping) == RemovalResult.Removed;
    }

    private void Report(string? reason)
    {
        if (reason is not null && _problem is null) Set.Context.Log.RetentionFailed(Set.Name, reason);
        _problem = reason is null ? null : new(JobSetMonitor.RetentionFailing, $"former tenants cannot be forgotten: {reason}");
    }
}

/// <summary>The log events of the retention period. Their ids, names and fields never change.</summary>
internal static partial class RetentionLogMessages
{
    [LoggerMessage(461, LogLevel.Information,
        "Job set '{Election}': cleared the runs and messages of {Count} jobs whose tenants left more than {Retention} ago")]
    public static partial void TenantsForgotten(this ILogger logger, string election, int count, TimeSpan retention);

    [LoggerMessage(462, LogLevel.Warning, "Job set '{Election}': former tenants cannot be forgotten: {Reason}")]
    public static partial void RetentionFailed(this ILogger logger, string election, string reason);
}
