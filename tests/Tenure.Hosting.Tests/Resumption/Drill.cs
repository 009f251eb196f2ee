using System.Text.Json;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>Runs one row: starts the replicas, causes the failure, and judges what the database then has.</summary>
/// <param name="row">The row.</param>
/// <param name="name">A name that no other row has.</param>
/// <param name="lease">The lease of all elections.</param>
/// <param name="servers">The shared servers.</param>
internal sealed class Drill(DrillRow row, string name, TimeSpan lease, DrillServers servers) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly List<Replica> _replicas = [];
    private DrillDatabase _database = null!;
    private DrillBackend _backend = null!;
    private DrillBackend? _ownBackend;
    private LaggingCluster? _cluster;

    public double Bound => row.Bound(lease);

    /// <summary>The seconds from the failure until each scope had written again; infinite after three times the bound.</summary>
    public double Time { get; private set; } = double.NaN;

    /// <summary>The end of each replica's log, without the lines that each run of a job causes.</summary>
    public string Logs => string.Join('\n', _replicas.SelectMany(replica => replica.Log
        .Where(line => !row.HasTenants || !line.Contains(" info: ", StringComparison.Ordinal))
        .Where(line => !line.StartsWith("   at ", StringComparison.Ordinal) && !IsSpan(line))
        .TakeLast(30)
        .Select(line => $"    {replica.Id}: {line[..Math.Min(line.Length, 400)]}")));

    public async Task RunAsync()
    {
        await StartAsync();
        await UntilSteadyAsync();
        Replica victim = await ChooseVictimAsync();
        Replica survivor = _replicas.Single(replica => replica != victim);
        if (row.Failure == Failure.LostResponsesOfStandby) await AddSecondStandbyAsync();
        await survivor.RequestAsync(Clerk.Release);
        if (row.Moment == Moment.FullSlots) await survivor.RequestAsync(Clerk.Fill);
        if (_cluster is not null) await _cluster.LagAsync(_replicas.IndexOf(survivor));

        var validUntil = JsonSerializer.Deserialize<Dictionary<string, double>>(await victim.RequestAsync(Clerk.Cue))!;
        if (row.Failure == Failure.Sick)
        {
            await SickenAsync(victim, survivor);
            return;
        }

        await FailAsync(victim, survivor);
        double failed = await _database.NowAsync();

        double resumed = row.Failure == Failure.ResetWithoutRetry
            ? await _database.LockCounterAsync(TimeSpan.FromSeconds(3 * Bound))
            : await UntilAllWriteAsync(failed);
        Time = resumed - failed;
        if (row.Failure is Failure.Pause or Failure.LostKeysInPause && double.IsFinite(Time)) await ContinueAsync(victim);

        List<Entry> entries = await _database.ReadAsync();
        ShouldBeInOrder(entries);
        if (row.HitsBackend) WorksShouldNotOverlap(killed: row.Failure == Failure.SlowResponsesInKill ? victim : null);

        // A replica that lives may release its leases early.
        if (!row.Resets && (!row.HitsBackend || row.Failure == Failure.SlowResponsesInKill)
            && row.Failure is not (Failure.LostKeys or Failure.LagInStop))
        {
            entries.Where(entry => entry.Replica == survivor.Id && entry.Time > failed)
                .Where(entry => entry.Time < validUntil.GetValueOrDefault(entry.Scope))
                .ShouldBeEmpty("A successor has written while the holder's lease was valid.");
        }

        if (Time > Bound)
            throw new TimeoutException($"Too late after {victim.Id} failed at {DateTime.UnixEpoch.AddSeconds(failed):HH:mm:ss.f}.");
    }

    public async ValueTask DisposeAsync()
    {
        IAsyncDisposable?[] own = [.. _replicas, _ownBackend, _cluster, _database];
        foreach (IAsyncDisposable each in own.OfType<IAsyncDisposable>()) await each.DisposeAsync();
        if (_database is not null) await servers.DropDatabaseAsync(row.WritesToPostgres, name);
    }

    private static void ShouldBeInOrder(List<Entry> entries)
    {
        entries.Where((entry, index) => entry.Number != index + 1).Take(1).ShouldBeEmpty("A number is repeated or missing.");
        entries.Where(entry => entry.Once != "").GroupBy(entry => entry.Once).SelectMany(once => once.Skip(1))
            .ShouldBeEmpty("A tick or a step has two effects.");
        entries.GroupBy(entry => entry.Scope).SelectMany(scope => scope.Zip(scope.Skip(1)))
            .Where(pair => pair.Second.Token < pair.First.Token
                || (pair.Second.Token == pair.First.Token && pair.Second.Replica != pair.First.Replica))
            .ShouldBeEmpty("A former leader has written after its successor.");
    }

    private static bool HasLogged(Replica replica, params string[] parts) =>
        replica.Log.Any(line => parts.All(part => line.Contains(part, StringComparison.Ordinal)));

    private static bool Holds(Replica replica) => replica.Log.Contains(Clerk.Hold);

    private static bool IsSpan(string line) => line.StartsWith(Clerk.Span, StringComparison.Ordinal);

    /// <summary>The fence would hide two works at once from the database, so the replicas report when theirs run.</summary>
    private void WorksShouldNotOverlap(Replica? killed)
    {
        WorkSpan[] spans = [.. _replicas.Where(replica => replica != killed).SelectMany(replica => replica.Log).Where(IsSpan)
            .Select(line => JsonSerializer.Deserialize<WorkSpan>(line[Clerk.Span.Length..])!)
            .GroupBy(span => span with { End = 0 }, (_, reports) => reports.Last())];
        spans.OrderBy(span => span.Begin).GroupBy(span => span.Scope).SelectMany(scope => scope.Zip(scope.Skip(1)))
            .Where(pair => pair.Second.Begin < pair.First.End)
            .ShouldBeEmpty("Two works have run at once.");
    }

    private async Task StartAsync()
    {
        // A row that harms its backend cannot share it.
        if (row.HitsServer || row.LosesKeys) _ownBackend = await DrillBackend.StartAsync(row);
        _backend = _ownBackend ?? await servers.BackendAsync(row);
        await servers.Starts.WaitAsync();
        try
        {
            _database = await servers.CreateDatabaseAsync(row.WritesToPostgres, name);
            await _database.CreateTablesAsync(row.Work == Work.Group ? new() { Groups = [name] } : new() { Fences = [name] });
            if (row.Lags) _cluster = await LaggingCluster.StartAsync();
            StartReplica("a");
            StartReplica("b");
            await Eventually.IsTrueAsync("both replicas have logged", () => _replicas.All(replica => replica.Log.Any()));
        }
        finally
        {
            servers.Starts.Release();
        }
    }

    private void StartReplica(string id)
    {
        int[] ports = _cluster is null ? _backend.Ports ?? [_database.Port] : [_cluster.ClientPortOf(_replicas.Count)];
        _replicas.Add(new Replica(new ReplicaSettings(row, name, id, lease, _database.Port, ports), _backend));
    }

    /// <summary>It starts after the first one stands by, so it is behind that in the backend's queue.</summary>
    private Task AddSecondStandbyAsync()
    {
        StartReplica("c");
        return UntilAsync("a second standby", _ => HasLogged(_replicas[^1], "[23]"));
    }

    /// <summary>Waits until all work runs, and the other replica stands by or has its share.</summary>
    private async Task UntilSteadyAsync()
    {
        string waiting = row.Work switch { Work.Steps => "[563]", Work.PlainCampaign => PlainCampaign.StandsBy, _ => "[23]" };
        if (!row.HasTenants)
            await UntilAsync("a standby", _ => HasLogged(_replicas[0], waiting, "'b'") || HasLogged(_replicas[1], waiting, "'a'"));
        if (row.Work == Work.Steps) return;
        await UntilAsync("all work runs", entries =>
        {
            string[] owners = [.. entries.GroupBy(entry => entry.Scope, (_, scope) => scope.Last().Replica)];
            return owners.Length == row.Scopes && row.Work switch
            {
                Work.Group => owners.Count(owner => owner == "a") == row.Scopes / 2,
                _ => !row.HasTenants || entries.DistinctBy(entry => entry.Replica).Count() == 2,
            };
        });
    }

    private async Task<Replica> ChooseVictimAsync()
    {
        if (!row.Holds)
        {
            Entry last = (await _database.ReadAsync())[^1];
            return _replicas.Single(replica => replica.Id == last.Replica);
        }

        foreach (Replica replica in _replicas) await replica.SendAsync(Clerk.Hold);
        return await Eventually.HasAsync("a replica holds the counter", _ => Task.FromResult(_replicas.Find(Holds)));
    }

    private async Task FailAsync(Replica victim, Replica survivor)
    {
        if (row.Failure is Failure.LostRequests) victim.ToBackend.ForEach(wire => wire.Lose(Direction.Requests));
        if (row.Failure is Failure.LostResponses) victim.ToBackend.ForEach(wire => wire.Lose(Direction.Responses));
        if (row.Failure is Failure.LostResponsesOfStandby) survivor.ToBackend.ForEach(wire => wire.Lose(Direction.Responses));
        if (row.IsSlow) _replicas.ForEach(replica => replica.ToBackend.ForEach(wire => wire.DelayResponses(row.SlowResponse(lease))));
        if (row.HitsServer) await _backend.SignalLeaderAsync(row.Failure == Failure.ServerKill ? Signal.Kill : Signal.Stop);
        if (row.Failure is Failure.Pause or Failure.Vanish or Failure.LostKeysInPause) victim.Send(Signal.Stop);
        if (row.Failure is Failure.Vanish || row.Resets) victim.ResetConnections();
        if (row.Failure is Failure.Kill or Failure.Vanish or Failure.Lag or Failure.SlowResponsesInKill) victim.Send(Signal.Kill);
        if (row.Failure is Failure.LagInStop or Failure.LostResponsesOfStandby) victim.Send(Signal.Terminate);
        if (row.LosesKeys) await _backend.LoseKeysAsync();
        if (row.Failure is Failure.LostKeys || row.Resets) await victim.SendAsync(Clerk.Release);
    }

    private async Task SickenAsync(Replica victim, Replica survivor)
    {
        int starts = Starts();
        double failed = await _database.NowAsync();
        await victim.SendAsync(Clerk.Sicken);
        await UntilAsync("the survivor has written for a while", entries => entries.Count(IsOfSurvivor) > 5);

        List<Entry> entries = await _database.ReadAsync();
        Time = entries.First(IsOfSurvivor).Time - failed;
        ShouldBeInOrder(entries);
        WorksShouldNotOverlap(killed: null);
        Starts().ShouldBe(starts, "The sick replica has led again.");
        if (Time > Bound) throw new TimeoutException($"Too late after {victim.Id} became sick.");

        bool IsOfSurvivor(Entry entry) => entry.Replica == survivor.Id && entry.Time > failed;
        int Starts() => victim.Log.Count(line => IsSpan(line) && line.Contains($"{long.MaxValue}", StringComparison.Ordinal));
    }

    /// <summary>Gives a paused replica the chance to write with its old tokens.</summary>
    private async Task ContinueAsync(Replica victim)
    {
        victim.Send(Signal.Continue);
        await victim.RequestAsync(Clerk.Release);
        if (row.Work == Work.Steps)
        {
            await Eventually.IsTrueAsync("the step has ended", () => HasLogged(victim, "[564]") || HasLogged(victim, "StartupStep"));
            return;
        }

        double continued = await _database.NowAsync();
        await UntilAsync("the work goes on", entries => entries[^1].Time > continued + 1);
    }

    /// <summary>Returns when the last scope had its first entry after the failure, or infinity.</summary>
    private async Task<double> UntilAllWriteAsync(double failed)
    {
        // A step has only one entry. And a leader writes on until its next renewal shows that the keys are lost.
        double since = row.Work == Work.Steps ? 0 : failed + (row.LosesKeys ? lease.TotalSeconds / 2 : 0);
        double[] firsts = [];
        await Eventually.IsTrueAsync(
            "all work has resumed",
            async _ =>
            {
                bool isOver = await _database.NowAsync() > failed + (3 * Bound);
                IEnumerable<Entry> later = (await _database.ReadAsync()).Where(entry => entry.Time > since);
                if (row.HitsBackend) later = later.GroupBy(entry => (entry.Scope, entry.Token)).Where(Lasts).SelectMany(term => term);
                firsts = [.. later.DistinctBy(entry => entry.Scope).Select(entry => entry.Time)];
                return isOver || firsts.Length == row.Scopes;
            },
            PollInterval);
        return firsts.Length == row.Scopes ? firsts.Max() : double.PositiveInfinity;

        // A leader writes on for a while without its backend, so only one that has outlasted a lease is known to work.
        bool Lasts(IEnumerable<Entry> term) => term.Last().Time - term.First().Time > lease.TotalSeconds;
    }

    private Task UntilAsync(string what, Func<List<Entry>, bool> condition) => Eventually.IsTrueAsync(
        what,
        async _ => _replicas.Exists(replica => replica.HasExited)
            ? throw new InvalidOperationException("A replica has exited.")
            : condition(await _database.ReadAsync()),
        PollInterval);
}
