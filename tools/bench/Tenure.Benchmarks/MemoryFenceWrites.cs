using BenchmarkDotNet.Attributes;

namespace Tenure.Benchmarks;

/// <summary>Measures a change in memory behind a fence, beside the same change under a plain lock.</summary>
[MemoryDiagnoser]
public class MemoryFenceWrites
{
    private readonly Lock _gate = new();
    private readonly MemoryFence _fence = new("report");

    // A service reads the token from each request, so the fence always gets another object with the same text.
    private readonly FencingToken _token = FencingToken.Parse("report#42@host-1");
    private long _changes;

    [GlobalSetup]
    public void Lead() => _fence.Raise(FencingToken.Parse("report#42@host-1"));

    [Benchmark(Baseline = true)]
    public void Locked()
    {
        lock (_gate) _changes++;
    }

    [Benchmark]
    public void Fenced()
    {
        using (_fence.Enter(_token)) _changes++;
    }
}
