using System.Diagnostics;
using Tenure.Lab.Bench;

namespace Tenure.Cli.Tests.Bench;

public sealed class LatenciesTests
{
    [Fact]
    public void A_stall_for_half_of_a_closed_loop_shows_in_half_of_its_latencies()
    {
        Latencies measured = new(), corrected = new();
        measured.Record(Stopwatch.Frequency / 1000, count: 1000);
        measured.Record(Stopwatch.Frequency);

        corrected.AddCorrected(measured);

        measured.Milliseconds(99).ShouldBe(1, tolerance: 0.01);
        corrected.Milliseconds(75).ShouldBe(500, tolerance: 5);
        corrected.Milliseconds(99).ShouldBe(980, tolerance: 5);
    }
}
