using System.Diagnostics;
using System.Globalization;

namespace Tenure.Tests.Elections;

public sealed class MachineTimeTests
{
    [Fact]
    public void It_represents_the_system_clock_and_for_no_other()
    {
        ManualTime manual = new();
        ElectionRuntime.Of(null).Time.ShouldBeSameAs(MachineTime.Instance);
        ElectionRuntime.Of(TimeProvider.System).Time.ShouldBeSameAs(MachineTime.Instance);
        ElectionRuntime.Of(manual).Time.ShouldBeSameAs(manual);
    }

    [Fact]
    public async Task It_counts_what_the_framework_counts_and_never_less()
    {
        MachineTime time = MachineTime.Instance;
        long began = Stopwatch.GetTimestamp();
        long start = time.GetTimestamp();
        await Eventually.IsTrueAsync("some time passes", () => Stopwatch.GetElapsedTime(began) > TimeSpan.FromMilliseconds(200));

        TimeSpan min = Stopwatch.GetElapsedTime(began);
        TimeSpan counted = time.GetElapsedTime(start);
        (counted + TimeSpan.FromMilliseconds(1)).ShouldBeGreaterThan(min);
        counted.ShouldBeLessThan(TimeSpan.FromMinutes(1));
    }

    /// <summary>/proc/uptime is read from the clock that goes on while the machine is suspended.</summary>
    [SkippableFact]
    public void On_Linux_it_is_read_from_the_clock_since_the_boot()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "There is no /proc/uptime elsewhere.");

        TimeSpan kernel = Uptime();
        TimeSpan ours = new(MachineTime.ReadElapsed());

        (ours - kernel).Duration().ShouldBeLessThan(TimeSpan.FromSeconds(30));
    }

    private static TimeSpan Uptime() =>
        TimeSpan.FromSeconds(double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture));
}
