using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Tenure;

/// <summary>The metrics. They cost one comparison when nobody listens.</summary>
internal sealed class Instruments
{
    /// <summary>
    /// Histogram boundaries in seconds. OpenTelemetry's default boundaries (0, 5, 10, …) are made for milliseconds.
    /// </summary>
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 30, 60],
    };

    /// <summary>Histogram boundaries up to days, because a candidate may wait that long, and a job may run that long.</summary>
    public static readonly InstrumentAdvice<double> SecondsToDays = new()
    {
        HistogramBucketBoundaries = [0.01, 0.05, 0.1, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600, 21_600, 86_400],
    };

    private static readonly string? Version = typeof(Instruments).Assembly.GetName().Version?.ToString();

    private Instruments(Meter meter, ActivitySource? activities)
    {
        Meter = meter;
        Activities = activities;
        TimeToLead = meter.CreateHistogram<double>(
            TenureDiagnostics.TimeToLead, "s", "The time from the start of a campaign until it wins.", tags: null, SecondsToDays);
        CampaignFailures = meter.CreateCounter<long>(
            TenureDiagnostics.CampaignFailures, "{campaign}", "Campaigns that failed with an error.");
        Leaderships = meter.CreateUpDownCounter<long>(
            TenureDiagnostics.Leaderships, "{leadership}", "Leaderships that last.");
        Losses = meter.CreateCounter<long>(
            TenureDiagnostics.Losses, "{leadership}", "Leaderships that ended, by reason.");
        Overlaps = meter.CreateCounter<long>(
            TenureDiagnostics.Overlaps, "{leadership}", "Leaderships during which another candidate could lead already.");
        RenewalDuration = meter.CreateHistogram<double>(
            TenureDiagnostics.RenewalDuration, "s", "The latency of a renewal, until its response or failure.", tags: null, Seconds);
        RemainingAtRenewal = meter.CreateHistogram<double>(
            TenureDiagnostics.RemainingAtRenewal,
            "s",
            "The remaining time of a leadership when a renewal was confirmed.",
            tags: null,
            Seconds);
        meter.CreateObservableGauge(
            TenureDiagnostics.Problems, MeasureProblems, "{problem}", "1 while an election of a host has the problem, and otherwise 0.");
    }

    /// <summary>The metrics that users can see.</summary>
    public static Instruments Default { get; } = new(
        new Meter(TenureDiagnostics.MeterName, Version), new ActivitySource(TenureDiagnostics.ActivitySourceName, Version));

    /// <summary>
    /// Metrics of leaderships that users must not see: those of a <see cref="WarmUp"/> and on a
    /// <see cref="PreferenceElection"/>. Their meter is disposed of before it has any metrics, so no listener learns of
    /// them.
    /// </summary>
    public static Instruments Disabled { get; } = new(DisposedMeter(), activities: null);

    /// <summary>Each kind of work creates its own instruments here.</summary>
    public Meter Meter { get; }

    public ActivitySource? Activities { get; }

    public Histogram<double> TimeToLead { get; }

    public Counter<long> CampaignFailures { get; }

    public UpDownCounter<long> Leaderships { get; }

    public Counter<long> Losses { get; }

    public Counter<long> Overlaps { get; }

    public Histogram<double> RenewalDuration { get; }

    public Histogram<double> RemainingAtRenewal { get; }

    /// <summary>The elections that <see cref="TenureDiagnostics.Problems"/> reports, with their names.</summary>
    public ConcurrentDictionary<ElectionHealth, string> HostedElections { get; } = [];

    /// <summary>The monitors of one kind of work in all hosts of this process, for its gauges.</summary>
    public IEnumerable<TMonitor> Monitors<TMonitor>() => HostedElections.Keys.SelectMany(health => health.Monitors).OfType<TMonitor>();

    private IEnumerable<Measurement<long>> MeasureProblems() =>
        from election in HostedElections.GroupBy(hosted => hosted.Value, hosted => hosted.Key)
        let present = election.SelectMany(health => health.GetStatus().Problems).Select(problem => problem.Kind).ToHashSet()
        from kind in election.SelectMany(health => health.ProblemKinds).Distinct()
        select new Measurement<long>(
            present.Contains(kind) ? 1 : 0, new(TenureDiagnostics.ElectionTag, election.Key), new(TenureDiagnostics.ProblemTag, kind));

    private static Meter DisposedMeter()
    {
        Meter meter = new(TenureDiagnostics.MeterName, Version);
        meter.Dispose();
        return meter;
    }
}
