using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Cli.Processes;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Workers;

/// <summary>
/// A worker in a process of its own. It campaigns with the library. While it leads, it appends numbered
/// records. It reports its events on standard output.
/// </summary>
internal sealed class DemoWorker
{
    public const string Election = "demo";

    /// <summary>The shortest lease that the server grants.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private readonly string _name;
    private readonly string[] _endpoints;
    private readonly LeaderElection _election;
    private readonly RecordLog _fenced;
    private readonly RecordLog _plain;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _scheduled = new();

    /// <summary>Where the worker writes without a break; null if it writes on a schedule.</summary>
    private volatile RecordLog? _records;

    private volatile string? _pauseFile;
    private int _isToPause;
    private long _lastToken;

    public DemoWorker(string name, IEnumerable<string> endpoints, FencedRecords fenced, PlainRecords plain, TimeProvider time)
    {
        _name = name;
        _endpoints = [.. endpoints];
        LeaderElectionOptions options = new();
        Configure(options);
        _election = Elections.Open(Election, _endpoints, options);
        _records = _fenced = fenced;
        _plain = plain;
        _time = time;
    }

    /// <summary>Reports an event to the demo.</summary>
    public static void Notify(DemoEvent happened, TimeProvider time) =>
        Console.Out.WriteLine(DemoJson.Write(happened with { At = Chronicle.Seconds(time) }));

    /// <summary>Carries out a <see cref="WorkerOrder"/>.</summary>
    public void Obey(string order)
    {
        if (order == WorkerOrder.Pause) Volatile.Write(ref _isToPause, 1);
        if (order == WorkerOrder.Unfence) _records = _plain;
        if (order.Split(' ', 2) is [WorkerOrder.Database, var connection])
            _records = new DatabaseRecords(NpgsqlDataSource.Create(connection));
        if (order.Split(' ', 2) is [WorkerOrder.Schedule, var pauseFile])
        {
            _pauseFile = pauseFile;
            _records = null;
            _scheduled.Cancel();
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _scheduled.Token);
        try
        {
            while (true)
            {
                Notify(new Campaigning(_name));
                await using Leadership leadership = await _election.CampaignAsync(over.Token);
                Task lost = NotifyUntilLostAsync(leadership);
                await LeadAsync(leadership);
                await lost.WaitAsync(Lease, _time, over.Token);
            }
        }
        catch (OperationCanceledException) when (_scheduled.IsCancellationRequested)
        {
            await RunJobsAsync(cancellationToken);
        }
    }

    private void Configure(LeaderElectionOptions options)
    {
        options.CandidateId = _name;
        options.LeaseDuration = Lease;
        options.RetryDelay = TimeSpan.FromMilliseconds(500);
    }

    private async Task LeadAsync(Leadership leadership)
    {
        try
        {
            while (_records is { } records && leadership.Remaining > TimeSpan.Zero && !leadership.Lost.IsCancellationRequested)
                await WriteAsync(leadership, records);
        }
        catch (OperationCanceledException) when (leadership.Lost.IsCancellationRequested)
        {
            // The worker lost the leadership while it waited between two records.
        }
        catch (FenceRefusedException exception)
        {
            await WaitForLossAsync(leadership, exception);
        }
    }

    /// <summary>Writes until the worker loses the leadership or gets the order to write elsewhere.</summary>
    private async Task WriteAsync(Leadership leadership, RecordLog records)
    {
        FencingToken token = leadership.Token;
        for (long n = 1 + await records.TakeOverAsync(token); records == _records && leadership.Remaining > TimeSpan.Zero; n++)
        {
            StopHereIfRequested(n, leadership);
            await AppendAsync(new Record(n, _name, token.Number, Chronicle.Seconds(_time)), records, token);
            await Task.Delay(Pace, _time, leadership.Lost);
        }
    }

    /// <summary>The job has the name of the election, so its tokens continue those of the earlier scenes.</summary>
    private Task RunJobsAsync(CancellationToken cancellationToken)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton(this).AddTenure("demo-jobs")
            .WithoutDatabase(election => election.Configure(Configure).UseEtcd(etcd =>
            {
                foreach (string endpoint in _endpoints) etcd.Endpoints.Add(endpoint);
            }))
            .AddJob<DemoWorker>(Election, "@every 1s", (_, tick, _) => RunTickAsync(tick, Leadership.Current!), job => job.Attempts = 1);
        return builder.Build().RunAsync(cancellationToken);
    }

    private async Task RunTickAsync(Tick tick, Leadership leadership)
    {
        FencingToken token = leadership.Token;
        if (Interlocked.Exchange(ref _lastToken, token.Number) != token.Number) _ = NotifyUntilLostAsync(leadership);
        Notify(new TickStarted(_name, tick.Time, token.Number));
        long n = 1 + await _fenced.TakeOverAsync(token);
        if (_pauseFile is { } request && File.Exists(request))
        {
            File.Delete(request);
            Obey(WorkerOrder.Pause);
        }

        StopHereIfRequested(n, leadership);
        await AppendAsync(new Record(n, _name, token.Number, Chronicle.Seconds(_time)), _fenced, token);
    }

    private async Task AppendAsync(Record record, RecordLog records, FencingToken token)
    {
        try
        {
            await records.AppendAsync(record, token);
            Notify(new Acknowledged(_name, record.N, record.Token, records.IsFenced, records.IsDatabase));
        }
        catch (FenceRefusedException exception)
        {
            Notify(new Refused(_name, record.N, exception.Presented.Number, exception.Highest?.Number ?? 0));
            throw;
        }
    }

    /// <summary>
    /// Stops the process between the check of the lease and the write. No client can protect itself against a stop at
    /// this point.
    /// </summary>
    private void StopHereIfRequested(long n, Leadership leadership)
    {
        if (Interlocked.Exchange(ref _isToPause, 0) == 0) return;
        Notify(new AboutToWrite(_name, n, leadership.Token.Number, Math.Round(leadership.Remaining.TotalMilliseconds)));
        Posix.StopSelf();
    }

    /// <summary>
    /// A refusal says that the leadership is over. The library finds that out by itself, and reports the reason.
    /// </summary>
    private async Task WaitForLossAsync(Leadership leadership, FenceRefusedException refused)
    {
        try
        {
            await Task.Delay(Lease, _time, leadership.Lost);
            throw new CommandFailedException($"the leadership continued for a lease although the fence refused it: {refused.Message}");
        }
        catch (OperationCanceledException)
        {
            // The worker has lost the leadership, as expected.
        }
    }

    /// <summary>
    /// Reports a leadership, and later its loss. That is reported in the callback, because after a resignation another
    /// worker leads at once.
    /// </summary>
    private Task NotifyUntilLostAsync(Leadership leadership)
    {
        Notify(new Leading(_name, leadership.Token.Number, Term: 0));
        var reported = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        leadership.Lost.Register(() =>
        {
            Notify(new Lost(_name, leadership.Token.Number, leadership.LossReason!.Value));
            reported.SetResult();
        });
        return reported.Task;
    }

    private void Notify(DemoEvent happened) => Notify(happened, _time);
}
