using BenchmarkDotNet.Attributes;

namespace Tenure.Benchmarks;

/// <summary>Measures what a leader checks before each piece of work, beside a plain read of the clock.</summary>
[MemoryDiagnoser]
public class LeadershipReads
{
    private readonly TimeProvider _system = TimeProvider.System;
    private LeaderElection _election = null!;
    private Leadership _leadership = null!;

    [GlobalSetup]
    public void Lead()
    {
        _election = LeaderElection.CreateInMemory("work", new InMemoryElections());
        _leadership = _election.CampaignAsync().AsTask().GetAwaiter().GetResult();
    }

    [GlobalCleanup]
    public void Resign()
    {
        _leadership.ResignAsync().GetAwaiter().GetResult();
        _election.Dispose();
    }

    [Benchmark(Baseline = true)]
    public long Clock() => _system.GetTimestamp();

    [Benchmark]
    public TimeSpan Remaining() => _leadership.Remaining;

    [Benchmark]
    public bool Lost() => _leadership.Lost.IsCancellationRequested;
}
