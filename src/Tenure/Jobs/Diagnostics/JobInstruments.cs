using System.Diagnostics.Metrics;

namespace Tenure.Jobs;

/// <summary>The metrics of scheduled jobs.</summary>
internal sealed class JobInstruments
{
    private JobInstruments(Meter meter)
    {
        InstrumentAdvice<double> seconds = Instruments.SecondsToDays;
        Runs = meter.CreateCounter<long>(TenureDiagnostics.JobRuns, "{run}", "Runs of a job that ended, by result.");
        RunDuration = meter.CreateHistogram(TenureDiagnostics.JobRunDuration, "s", "The duration of a job's run.", tags: null, seconds);
        StartDelay = meter.CreateHistogram(
            TenureDiagnostics.JobStartDelay, "s", "The time from a tick's planned instant to its first attempt.", tags: null, seconds);
        SkippedTicks = meter.CreateCounter<long>(TenureDiagnostics.JobSkippedTicks, "{tick}", "Ticks that were missed and not run.");
        Gauge(TenureDiagnostics.JobLastRun, "When a job's last run started, in Unix time.", job => job.State?.Last?.Started);
        Gauge(TenureDiagnostics.JobLastSuccess, "When a job's last successful run ended, in Unix time.", job => job.LastSuccess);
        Gauge(TenureDiagnostics.JobNextTick, "A job's next planned tick, in Unix time.", NextTickOf);
        meter.CreateObservableGauge(
            TenureDiagnostics.JobFailedTicks, CountFailedTicks, "{tick}", "Failed ticks that were neither run again nor dismissed.");

        // Several hosts in one process can have the same job.
        void Gauge(string name, string description, Func<JobSnapshot, long?> instantOf) => meter.CreateObservableGauge(
            name,
            () => from job in Snapshots().GroupBy(snapshot => snapshot.Id)
                  let instant = instantOf(job.MaxBy(snapshot => snapshot.State is null ? 0 : snapshot.Verdict.AsOf)!)
                  where instant is not null
                  select new Measurement<double>(instant.Value / 1000.0, TagOf(job.Key)),
            "s",
            description);
    }

    public static JobInstruments Default { get; } = new(Instruments.Default.Meter);

    public Counter<long> Runs { get; }

    public Histogram<double> RunDuration { get; }

    public Histogram<double> StartDelay { get; }

    public Counter<long> SkippedTicks { get; }

    /// <summary>
    /// Returns the name under which a job appears in metrics. The jobs of all tenants share one series, so that the number of series is
    /// fixed at the startup.
    /// </summary>
    public static string SeriesOf(string job, string? scheduleName) =>
        scheduleName is not null && job.LastIndexOf(':') is > 0 and var colon ? job[..colon] : job;

    private static IEnumerable<Measurement<long>> CountFailedTicks() =>
        from count in Instruments.Default.Monitors<JobSetMonitor>().SelectMany(set => set.CountFailedTicks())
        group count.Value by count.Key into series
        select new Measurement<long>(series.Max(), TagOf(series.Key));

    private static KeyValuePair<string, object?> TagOf(string job) => new(TenureDiagnostics.ElectionTag, job);

    private static long? NextTickOf(JobSnapshot job) => job.State is { IsPaused: false } state ? state.Next : null;

    private static IEnumerable<JobSnapshot> Snapshots() => Instruments.Default.Monitors<JobSetMonitor>().SelectMany(set => set.Snapshots());
}
