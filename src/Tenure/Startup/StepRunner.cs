using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Tenure.InMemory;
using Tenure.Jobs;

namespace Tenure.Startup;

/// <summary>Waits until a step has succeeded: on another replica, or on this one under the step's lease.</summary>
internal sealed class StepRunner(HostedElection hosted, StartupStep step, CancellationToken stopping)
{
    /// <summary>A step that itself ends its lease, for example by dropping the database, must not repeat for ever.</summary>
    private const int MaxAttempts = 3;

    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LeasePollInterval = TimeSpan.FromSeconds(1);

    private readonly ElectionRuntime _runtime = hosted.Election.Runtime;
    private readonly ApplicationCheck _check = hosted.Services.GetRequiredKeyedService<ApplicationCheck>(step.Owner);
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile LeaderInfo? _holder;
    private long _remindedAt;
    private Task _created = Task.CompletedTask;

    /// <summary>
    /// Takes and releases the lease whenever it is missing, while earlier steps have their turns. Each step would otherwise wait for a
    /// lost holder of its own. The step's own campaign reports errors.
    /// </summary>
    public Task CreateLeaseAsync(CancellationToken over) => _created = CreateUntilReachedAsync(over);

    /// <exception cref="StartupStepException">The step has failed, or the wait for it has timed out.</exception>
    public async Task RunAsync()
    {
        _reached.TrySetResult();
        try
        {
            stopping.ThrowIfCancellationRequested();
            using MachineLock? amongTestHosts = await LockMachineAsync();
            for (int attempt = 1; !await TryRunAsync(); attempt++)
            {
                if (attempt == MaxAttempts)
                {
                    throw new StartupStepException(
                        step,
                        $"this replica lost the step's lease {MaxAttempts} times. The step must not drop or lock the election's table. "
                        + "So remove any EnsureDeleted, and on SQLite give the election a file of its own.");
                }

                hosted.Logger.StepInterrupted(step.Owner, step.Name);
            }

            await step.OnSucceededAsync(hosted, stopping);
        }
        catch (Exception exception) when (exception is not StartupStepException && ScriptAdvice.IsIn(exception))
        {
            throw new StartupStepException(
                step,
                "a step needs Tenure's tables for its own lease, so it can neither create them nor grant their use. Do that before "
                + $"the host starts, and not in RunAtStartup or MigrateAtStartup. {exception.Message}",
                exception);
        }
        catch (Exception exception) when (exception is not StartupStepException)
        {
            if (!stopping.IsCancellationRequested) throw new StartupStepException(step, exception);
            // Without an exception, the host would go on to start its services.
            throw new OperationCanceledException(
                $"The host was told to stop, or its start timed out, before the startup step '{step.Name}' had succeeded.", stopping);
        }
    }

    private async Task CreateUntilReachedAsync(CancellationToken over)
    {
        if (hosted.Election.Backend.Capabilities.MissingLease is not { WaitsIfMissing: true }) return;
        while (!_reached.Task.IsCompleted && !over.IsCancellationRequested)
        {
            if (_check.HasPassed) await CreateIfMissingAsync(over).SuppressThrowing();
            await Task.WhenAny(_reached.Task, _runtime.DelayAsync(LeasePollInterval, over));
        }
    }

    private async Task CreateIfMissingAsync(CancellationToken over)
    {
        using LeaderElection candidate = OpenCandidate(tokensAbove: 0);
        candidate.MayHaveReserves = false;
        if (await candidate.Backend.Capabilities.ReadLastTokenAsync!(over) > 0) return;

        // A backend that has lost data often fails for a while too, and a new candidate would begin the wait again.
        UnopposedCampaign campaign = new(candidate, retryFor: 2 * candidate.Options.LeaseDuration);
        await using Leadership? released = (await campaign.RunAsync(over)).Leadership;
    }

    /// <summary>Returns null if no lock is needed. It waits by the real clock, because the leases may follow a fake.</summary>
    private async Task<MachineLock?> LockMachineAsync()
    {
        const string Other = "another host of this machine";
        if (hosted.Election.Backend is not InMemoryElectionBackend || hosted.Services.GetService<InMemoryElections>() is not { } own)
            return null;
        if (ReadDatabaseName() is not { } database) return null;
        string name = $"{step.Election} {database}";
        long began = Stopwatch.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            if (MachineLock.TryTake(name, own) is { } taken) return taken;
            if (isFirst) hosted.Logger.StepAwaited(step.Owner, step.Name, Other, step.WaitTimeout);
            if (Stopwatch.GetElapsedTime(began) >= step.WaitTimeout)
                throw new StartupStepException(step, $"this replica has waited {step.WaitTimeout} for {Other}, which runs it.");
            await Task.Delay(LockPollInterval, stopping);
        }
    }

    /// <summary>
    /// Tests with a database each need not wait for each other. Returns null for one that no other host can share, and an empty
    /// name for a step without a fence.
    /// </summary>
    private string? ReadDatabaseName()
    {
        try
        {
            using DbConnection? connection = StartupStep.FindDatabase(hosted)?.Source.CreateConnection();
            // A fence without a database is that of EF Core's in-memory provider, or of tenants.
            if (connection is null) return hosted.Registration.HasFence ? null : "";
            bool isTemporary = SqlProviders.All.Any(
                provider => provider.MatchesConnection(connection.GetType().Name) && provider.IsTemporary(connection));
            return isTemporary ? null : $"{connection.DataSource} {connection.Database}";
        }
        catch (Exception)
        {
            // The application's code creates a fence and its context, and may need a tenant.
            return null;
        }
    }

    /// <summary>Returns false if the lease was lost.</summary>
    private async Task<bool> TryRunAsync()
    {
        using TimeoutScope wait = _runtime.StartTimeout(step.WaitTimeout, stopping);
        StepState state = await ReadAsync(wait);
        if (state.IsDone)
        {
            hosted.Logger.StepAlreadyDone(step.Owner, step.Name, step.Version);
            return true;
        }

        await _created.WaitAsync(wait.Token).SuppressThrowing();

        // During a rename, a replica with the former name may run the step too. All take the leases in one order, so none deadlocks.
        return await HoldAsync([.. _check.FormerApplications.Append(step.Owner).Order(StringComparer.Ordinal)], attempt: null);

        async Task<bool> HoldAsync(string[] applications, Func<Task<bool>>? attempt)
        {
            if (applications is not [var first, .. var rest])
            {
                await _runtime.RetryAsync(token => _check.ThrowIfDoneElsewhereAsync(step, token), new RetryPolicy(), wait.Token);
                return await attempt!();
            }

            // After a move to another backend, no host would start that could repair the tokens. The version's row keeps this safe.
            using LeaderElection candidate = OpenCandidate(tokensAbove: first == step.Owner ? state.HighestToken : 0, first);
            await using Leadership leadership = await CampaignAsync(candidate, wait);
            await new DepositionNotice(candidate).WaitForFormerAsync(leadership, stopping);
            return await HoldAsync(rest, first == step.Owner ? () => AttemptAsync(candidate, leadership) : attempt);
        }
    }

    private async Task<StepState> ReadAsync(TimeoutScope wait)
    {
        using LeaderElection reader = OpenCandidate(tokensAbove: 0);
        RetryPolicy retries = new() { OnRetry = error => reader.Journal.CampaignFailed(error, isFatal: false) };
        try
        {
            return await _runtime.RetryAsync(ReadAndCheckAsync, retries, wait.Token).WaitAsync(wait.Token);
        }
        catch (Exception) when (wait.IsExpired)
        {
            throw TimedOut(reader);
        }

        // The read creates a missing database, and writes nothing else.
        async Task<StepState> ReadAndCheckAsync(CancellationToken token)
        {
            StepState state = await step.ReadAsync(hosted, reader, token);
            await _check.PassAsync(token);
            return state;
        }
    }

    private async Task<Leadership> CampaignAsync(LeaderElection candidate, TimeoutScope wait)
    {
        candidate.Monitor.LeaderPolled += LogHolder;
        candidate.Monitor.StartPolling();
        try
        {
            return await candidate.CampaignAsync(wait.Token);
        }
        catch (OperationCanceledException) when (wait.IsExpired)
        {
            throw TimedOut(candidate);
        }
        finally
        {
            candidate.Monitor.LeaderPolled -= LogHolder;
        }
    }

    private async Task<bool> AttemptAsync(LeaderElection candidate, Leadership leadership)
    {
        long? began = null;
        LeaderPolicy drain = new(candidate, leadership, hosted.Logger, stopping);
        using WorkRun run = new(candidate, leadership, drain, finishTime: null, stopping);
        WorkOutcome outcome = await step.ExecuteAsync(new StepAttempt(hosted, candidate, run, OnRunning));
        if (outcome is WorkOutcome.Returned)
        {
            if (began is null) hosted.Logger.StepAlreadyDone(step.Owner, step.Name, step.Version);
            else hosted.Logger.StepSucceeded(step.Owner, step.Name, _runtime.Time.GetElapsedTime(began.Value));
            return true;
        }

        stopping.ThrowIfCancellationRequested();
        // After a loss, errors are to be expected: the next replica ends this one's database connections.
        if (outcome is not WorkOutcome.Failed { Exception: var error } || leadership.Remaining == TimeSpan.Zero) return false;
        bool mayBeBlocked = _holder is not null && error.GetBaseException() is TimeoutException;
        throw new StartupStepException(
            step, error, mayBeBlocked ? $" '{_holder!.CandidateId}' ran it before. If that replica is paused, it may hold a lock." : "");

        void OnRunning()
        {
            began ??= _runtime.Time.GetTimestamp();
            hosted.Logger.StepRunning(step.Owner, step.Name, leadership.Token.Holder);
        }
    }

    private LeaderElection OpenCandidate(long tokensAbove, string? application = null)
    {
        LeaderElectionOptions options = hosted.Election.Options.WithoutTokensAbove();
        options.TokensAbove = tokensAbove;
        options.WarmUp = false;
        return hosted.Election.OpenJob(step.ElectionIn(application ?? step.Owner), options);
    }

    private void LogHolder(LeaderInfo holder)
    {
        if (holder == _holder && _runtime.Time.GetElapsedTime(_remindedAt) < ReminderInterval) return;

        // This replica also sees its own lease. Only one that lasts is that of an earlier process with the same id.
        bool mayBeOwn = holder != _holder && holder.CandidateId == hosted.Election.Options.CandidateId;
        _holder = holder;
        _remindedAt = _runtime.Time.GetTimestamp();
        if (mayBeOwn) return;
        hosted.Election.Context.Log.StepAwaited(step.Owner, step.Name, OneLine.Of(holder.CandidateId), step.WaitTimeout);
    }

    private StartupStepException TimedOut(LeaderElection candidate)
    {
        string reason = (candidate.Health.ServiceError, _holder) switch
        {
            ({ } error, _) => $"the backend: {error.Message}",
            (_, { } holder) => $"'{holder.CandidateId}', which runs it. Check that replica, or set a longer WaitTimeout.",
            _ => "its turn. Check the backend and the database, or set a longer WaitTimeout.",
        };
        return new(step, $"this replica has waited {step.WaitTimeout} for {reason}");
    }
}
