namespace Tenure.Simulator.Audits;

/// <summary>One job on an <see cref="OldReplica"/>. It changes the schedule only with a slot and the lease.</summary>
internal sealed class OldJob(OldReplica replica, JobFacts facts, LeaderElection set, TimeProvider time)
{
    private readonly Mailbox<object> _wake = new(capacity: 1);
    private LeaderElection? _election;
    private OldConflictRules? _rules;
    private bool _isListed;
    private string? _version;

    /// <summary>The last run here, whose result an outage may have kept from the record.</summary>
    private OldRun? _ended;

    public MinuteSchedule? Schedule => _rules?.Scheduler.Schedule;

    private IVersionedObject Record => field ??= _election!.OpenRecord("schedule");

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Wake() => _wake.Post(null);

    /// <param name="schedule">Null if the job has left its source.</param>
    public void Define(MinuteSchedule? schedule)
    {
        if (schedule == Schedule) return;
        _rules = schedule is null ? null : new(new(schedule, facts.Policy, replica.Name), replica.Name, facts.IsTenant);
        Wake();
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            TimeSpan pause = Replica.RetryDelay;
            try
            {
                long? wakeAt = await VisitAsync(stopping);
                pause = TimeSpan.FromMilliseconds(Math.Max(0, (wakeAt - Now) ?? int.MaxValue)).AtMost(AuditScenario.Lease);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                // The next visit reads the record again.
            }

            await _wake.ReceiveAsync(pause, time, stopping);
        }
    }

    /// <summary>Returns when the next visit is due.</summary>
    private async Task<long?> VisitAsync(CancellationToken stopping)
    {
        OldConflictRules? rules = _rules;
        if (rules is null && !_isListed) return null;
        Release release = replica.Release;
        _election ??= await Internals.OpenJobAsync(set, release.NameOf(facts.Name), release.FormerNameOf(facts.Name), stopping);
        if (rules is null)
        {
            await UpdateAsync(rules, state => state is { IsRemoved: false } ? state with { IsRemoved = true } : state);
            await SetListedAsync(isListed: false, stopping);
            return null;
        }

        OldRecord state = (await UpdateAsync(rules, found => found is null ? rules.Scheduler.Create(Now) : rules.Correct(found, Now)))!;
        if (!_isListed || state.IsRemoved) await SetListedAsync(isListed: true, stopping);
        if (!rules.NeedsLease(state, Now)) return rules.WakeAt(state, Now);
        if (!replica.HasFreeSlot) return null;

        await using Leadership? leadership = await TryWinAsync(stopping);
        if (leadership is not null && replica.HasFreeSlot) await replica.UseSlotAsync(() => LeadAsync(rules, leadership, stopping));
        return Now;
    }

    private async Task SetListedAsync(bool isListed, CancellationToken stopping)
    {
        await Internals.SetListedAsync(set, facts.Name, isListed, stopping);
        _isListed = isListed;
    }

    /// <summary>Returns null if the record changes first.</summary>
    private async Task<Leadership?> TryWinAsync(CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task<Leadership> campaign = _election!.CampaignAsync(over.Token).AsTask();
        await Task.WhenAny(campaign, Record.WaitForChangeAsync(_version, over.Token));
        over.Cancel();
        await ((Task)campaign).SuppressThrowing();
        return campaign.IsCompletedSuccessfully ? await campaign : null;
    }

    private async Task LeadAsync(OldConflictRules rules, Leadership leadership, CancellationToken stopping)
    {
        long token = leadership.Token.Number;
        OldScheduler scheduler = rules.Scheduler;
        await UpdateAsync(rules, StoreResult);
        OldRecord state = (await UpdateAsync(rules, found => MayWrite(found!) ? scheduler.Claim(found!, token, Now) : found))!;
        if (state.Token != token || !MayWrite(state)) return;

        await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, rules.DueAt(state, Now)!.Value - Now)), time, stopping);
        state = (await UpdateAsync(rules, found => Advance(found!) ?? found))!;
        if (state.Token != token || !state.IsRunning) return;
        _ended = await RunTickAsync(state.Last!, leadership, stopping);
        await UpdateAsync(rules, StoreResult);

        bool MayWrite(OldRecord found) => rules == _rules && !stopping.IsCancellationRequested && leadership.Remaining > TimeSpan.Zero
            && found.Token <= token && rules.NeedsLease(found, Now);

        OldRecord? Advance(OldRecord found) => MayWrite(found) && !found.IsRemoved ? scheduler.Advance(found, Now) : null;

        OldRecord? StoreResult(OldRecord? found) =>
            found!.IsRunning && found.Last!.Started == _ended?.Started ? scheduler.Finish(found, _ended, Now) : found;
    }

    private async Task<OldRun> RunTickAsync(OldRun run, Leadership leadership, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stopping);
        Tick tick = new(facts.Name, DateTimeOffset.FromUnixTimeMilliseconds(run.Tick), run.Attempt) { IsManual = run.IsManual };
        Task work = replica.WorkAsync(facts, tick, over.Token);
        await work.SuppressThrowing();
        OldStatus status = work.IsCanceled ? OldStatus.Interrupted : work.IsFaulted ? OldStatus.Failed : OldStatus.Succeeded;
        return run with { Status = status, Ended = Now, IsStopped = stopping.IsCancellationRequested };
    }

    /// <param name="change">Returns its argument to write nothing.</param>
    private async Task<OldRecord?> UpdateAsync(OldConflictRules? rules, Func<OldRecord?, OldRecord?> change)
    {
        while (true)
        {
            VersionedContent? found = await Record.ReadAsync(CancellationToken.None);
            OldRecord? state = found is null ? null : OldRecord.Read(found.Content.Span);
            if (state is not null) Observe(rules, state);
            OldRecord? next = change(state);
            bool isUnchanged = ReferenceEquals(next, state);
            _version = isUnchanged ? found?.Version : await Record.TryWriteAsync(next!.ToBytes(), found?.Version, CancellationToken.None);
            if (isUnchanged) return state;
            if (_version is null) continue;

            Observe(rules, next!);
            bool hasReported = next!.Rival is { IsAcknowledged: false } && next.Rival != state?.Rival;
            bool hasChangedSchedule = state is not null && next.Expression != state.Expression && !facts.IsTenant;
            if (hasReported || hasChangedSchedule) await Internals.AnnounceAsync(set, facts.Name, CancellationToken.None);
            return next;
        }
    }

    private void Observe(OldConflictRules? rules, OldRecord state)
    {
        bool wasReplaced = rules?.IsReplaced == true;
        rules?.Observe(state, Now);
        if (facts.IsTenant && !wasReplaced && rules?.IsReplaced == true) replica.RefreshSource();
    }
}
