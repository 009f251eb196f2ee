using System.Diagnostics.Metrics;

namespace Tenure.Jobs;

/// <summary>The metrics of scheduled jobs.</summary>
internal sealed class JobInstruments
{
    /// <param name="meter">The library's meter.</param>
    /// <param name="seconds">Histogram boundaries up to a day.</param>
    /// <param name="reports">Reports each job of a host.</param>
    public JobInstruments(Meter meter, InstrumentAdvice<double> seconds, Func<IEnumerable<JobReport>> reports)
    {
        Runs = meter.CreateCounter<long>(TenureDiagnostics.JobRuns, "{run}", "Runs of a job that ended, by result.");
        RunDuration = meter.CreateHistogram(TenureDiagnostics.JobRunDuration, "s", "The duration of a job's run.", tags: null, seconds);
        StartDelay = meter.CreateHistogram(
            TenureDiagnostics.JobStartDelay, "s", "The time from a tick's planned instant to its first attempt.", tags: null, seconds);
        SkippedTicks = meter.CreateCounter<long>(TenureDiagnostics.JobSkippedTicks, "{tick}", "Ticks that were missed and not run.");
        Gauge(TenureDiagnostics.JobLastRun, "When a job's last run started, in Unix time.", job => job.State?.Last?.Started);
        Gauge(TenureDiagnostics.JobLastSuccess, "When a job's last successful run ended, in Unix time.", job => job.LastSuccess);
        Gauge(TenureDiagnostics.JobNextTick, "A job's next planned tick, in Unix time.", job => job.NextTick);

        // Several hosts in one process can have the same job.
        void Gauge(string name, string description, Func<JobReport, long?> instantOf) => meter.CreateObservableGauge(
            name,
            () => from job in reports().GroupBy(report => report.Job)
                  let instant = instantOf(job.MaxBy(report => report.AsOf)!)
                  where instant is not null
                  select new Measurement<double>(
                      instant.Value / 1000.0,
                      KeyValuePair.Create(TenureDiagnostics.ElectionTag, (object?)job.Key)),
            "s",
            description);
    }

    public Counter<long> Runs { get; }

    public Histogram<double> RunDuration { get; }

    public Histogram<double> StartDelay { get; }

    public Counter<long> SkippedTicks { get; }
}
