using System.Security.Cryptography;
using Google.Protobuf;
using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>Measures the throughput and latency of one cluster.</summary>
internal sealed class LoadBenchmark(BenchCluster cluster, LoadSettings settings, int rounds) : IAsyncDisposable
{
    /// <summary>Half of what servers accept by default, in operations and in bytes.</summary>
    private static readonly (int Puts, int Bytes) MaxTransaction = (64, 768 * 1024);

    private readonly ByteString _value = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(settings.ValueSize));
    private readonly ByteString[] _keys = [.. Enumerable.Range(0, settings.Keys).Select(number => cluster.Key(number))];
    private readonly Watchers _watchers = new();
    private readonly List<(LoadCounts Counts, long Events, long Elections, bool ReachedLeader)> _runs = [];

    public static async Task<List<Measurement[]>> RunAsync(BenchSession session, LoadSettings settings, CancellationToken cancellationToken)
    {
        foreach (BenchCluster cluster in session.Clusters.Where(_ => settings.RespectsQuota))
            settings = FitToQuota(settings, cluster, await cluster.ViewAsync(cancellationToken), session.Rounds);
        LoadBenchmark[] benchmarks = [.. session.Clusters.Select(cluster => new LoadBenchmark(cluster, settings, session.Rounds))];
        try
        {
            session.Progress.Show("creating keys, leases and watches");
            foreach (LoadBenchmark benchmark in benchmarks) await benchmark.SetUpAsync(cancellationToken);
            List<Measurement[]> results = [];
            foreach ((string operation, LoadShape shape) in settings.Operations.SelectMany(_ => settings.Shapes, ValueTuple.Create))
            {
                string scenario = $"{operation} {shape}";
                await session.InterleaveAsync(scenario, index => benchmarks[index].RunOnceAsync(operation, shape, cancellationToken));
                session.Progress.Clear();
                results.Add([.. benchmarks.Select(benchmark => benchmark.Summarize(scenario))]);
            }

            return results;
        }
        finally
        {
            foreach (LoadBenchmark benchmark in benchmarks) await benchmark.DisposeAsync();
        }
    }

    public ValueTask DisposeAsync() => _watchers.DisposeAsync();

    /// <summary>Uses at most half of the free space, because a full cluster refuses the writes of all its clients.</summary>
    private static LoadSettings FitToQuota(LoadSettings settings, BenchCluster cluster, ClusterView view, int rounds)
    {
        long free = view.Members.Select(member => member.Response.Status!)
            .Min(status => status.DbSizeQuota > 0 ? status.DbSizeQuota - status.DbSize : long.MaxValue);
        LoadSettings fitted = settings with { MaxWriteBytes = Math.Min(settings.MaxWriteBytes, free / 2) };
        return fitted.PutsPerRun(rounds) > 0
            ? fitted
            : throw new CommandFailedException(
                $"{cluster.Name} has too little space below its quota for this load: compact it, or lower --keys or --value-size");
    }

    private static long TermOf(ClusterView view) => (long)view.Members.Max(member => member.Response.Status!.RaftTerm);

    private async Task SetUpAsync(CancellationToken cancellationToken)
    {
        foreach (ByteString[] keys in _keys.Chunk((int)Math.Clamp(MaxTransaction.Bytes / settings.PutBytes, 1, MaxTransaction.Puts)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            IEnumerable<RequestOp> puts = keys.Select(key => new RequestOp { RequestPut = new() { Key = key, Value = _value } });
            await cluster.Client.Etcd.TxnAsync(new TxnRequest { Success = { puts } }, CancellationToken.None);
        }

        await cluster.GrantAsync(settings.Leases, cancellationToken);
        await _watchers.StartAsync(cluster, settings.Watchers, settings.Keys, cancellationToken);
    }

    private async Task RunOnceAsync(string operation, LoadShape shape, CancellationToken cancellationToken)
    {
        ClusterView before = await cluster.ViewAsync(cancellationToken);
        MemberView[] targets = settings.TargetsLeader && before.Leader is { } leader ? [leader] : [.. before.Members];
        NetworkChannel[] members = [.. targets.Select(cluster.ChannelOf)];
        // A linearizable read makes each member catch up with the keys, and renews the user's token.
        foreach (NetworkChannel member in members)
            await member.CallAsync(
                EtcdMethods.Range, new RangeRequest { Key = _keys[0] }, RangeResponse.Parser, BenchCluster.Timeout, cancellationToken);

        (string method, Func<IMessage> request) = Requests(operation);
        long maxRequests = Math.Min(LoadGenerator.MaxRequests, settings.MaxRequests(operation, rounds));
        LoadCounts counts = new();
        LoadGenerator generator = new(url => cluster.Connect(url, method, counts), request, shape, settings.Rate, counts);
        await Task.Factory.StartNew(
            () => generator.Run([.. members.Select(member => member.Endpoint)], settings.Duration, maxRequests, cancellationToken),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (counts.Succeeded == 0)
        {
            // The generator does not read errors, but the ordinary client throws the reason.
            await members[0].CallAsync(method, request(), StatusRequest.Parser, BenchCluster.Timeout, CancellationToken.None);
            throw new CommandFailedException($"no request of '{operation} {shape}' succeeded on {cluster.Name}");
        }

        long events = await _watchers.DrainAsync(cancellationToken);
        _runs.Add((counts, events, TermOf(await cluster.ViewAsync(cancellationToken)) - TermOf(before), before.Leader is not null));
        await cluster.RevokeAsync(keep: settings.Leases);
    }

    private (string Method, Func<IMessage> Request) Requests(string operation)
    {
        PutRequest put = new() { Value = _value };
        RangeRequest read = new() { Serializable = operation == LoadSettings.SerializableRead };
        return operation switch
        {
            LoadSettings.Put => (EtcdMethods.Put, NextPut),
            LoadSettings.LeaseGrant => (EtcdMethods.LeaseGrant, cluster.NextGrant),
            _ => (EtcdMethods.Range, NextRead),
        };

        IMessage NextPut()
        {
            put.Key = _keys[Random.Shared.Next(_keys.Length)];
            return put;
        }

        IMessage NextRead()
        {
            read.Key = _keys[Random.Shared.Next(_keys.Length)];
            return read;
        }
    }

    private Measurement Summarize(string scenario)
    {
        Measurement result = new(scenario, cluster.Name, isRate: true) { Latencies = new() };
        Latencies uncorrected = new();
        foreach (LoadCounts counts in _runs.Select(run => run.Counts))
        {
            result.Rounds.Add(counts.Succeeded / counts.Elapsed.TotalSeconds);
            uncorrected.Add(counts.SinceSent);
            if (settings.Rate == 0) result.Latencies.AddCorrected(counts.SinceSent);
            else result.Latencies.Add(counts.SinceDue);
        }

        long started = Sum(counts => counts.Started), failed = Sum(counts => counts.Refused + counts.Dropped);
        long unsent = Sum(counts => counts.Unsent), elections = _runs.Sum(run => run.Elections);
        result.Details["uncorrectedMs"] = uncorrected.ToJson();
        result.Details["succeeded"] = Sum(counts => counts.Succeeded);
        result.Details["refused"] = Sum(counts => counts.Refused);
        result.Details["dropped"] = Sum(counts => counts.Dropped);
        result.Details["unsent"] = unsent;
        result.Details["events"] = _runs.Sum(run => run.Events);
        result.Details["elections"] = elections;
        result.Details["cpuMicroseconds"] = Math.Round(_runs.Sum(run => run.Counts.Cpu.TotalMicroseconds) / started, 1);

        string where = $"{scenario} on {cluster.Name}";
        if (failed > 0) Warning.Say($"{where}: {failed:N0} of {started:N0} requests failed, and are not in the figures");
        if (unsent > started / 100) Warning.Say($"{where}: the rate was not reached, so the latencies are lower bounds");
        if (_runs.Min(run => run.Counts.Elapsed) is var shortest && shortest < settings.Duration / 4)
            Warning.Say($"{where}: a round had used its share of --max-write after only {shortest.TotalSeconds:0.00} s");
        if (elections > 0) Warning.Say($"{where}: the cluster held an election");
        if (settings.TargetsLeader && _runs.Exists(run => !run.ReachedLeader))
            Warning.Say($"{where}: the leader is not among the endpoints, so the load went to all of them");
        _runs.Clear();
        return result;

        long Sum(Func<LoadCounts, long> count) => _runs.Sum(run => count(run.Counts));
    }
}
