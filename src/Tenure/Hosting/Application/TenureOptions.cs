using Microsoft.Extensions.Configuration;
using Tenure.Jobs;

namespace Tenure;

/// <summary>The options of <c>AddTenure</c>. All modules of an application share them.</summary>
public sealed class TenureOptions
{
    private bool? _createTables;

    internal TenureOptions()
    {
    }

    /// <summary>Whether Tenure creates its tables when they are missing; by default true. Turn it off if you apply a script.</summary>
    public bool CreateTables
    {
        get => Fence.CreatesTables;
        set
        {
            IsContradictory |= _createTables == !value;
            _createTables = Fence.CreatesTables = value;
        }
    }

    /// <summary>
    /// Whether a failing or overdue job makes the health check degraded, on all replicas; by default true. The check's
    /// description, the log, the dashboard and the metrics show such a job in either case.
    /// </summary>
    public bool FailedJobsDegradeHealth { get => Jobs.FailedJobsDegradeHealth; set => Jobs.FailedJobsDegradeHealth = value; }

    /// <summary>
    /// Whether a host in Development or a test may use the records of a deployed environment; by default false. It then takes part in
    /// that environment's work.
    /// </summary>
    public bool AllowDevelopment { get; set; }

    /// <summary>
    /// All environments that share the application's records and work on purpose, such as two regions; by default none. Set it in each.
    /// </summary>
    public ICollection<string> SharedEnvironments { get; } = [];

    /// <summary>
    /// The applications from which jobs or works have moved to this one, or its own former name; by default none. Both sides may use
    /// those names until this application starts without the entry.
    /// </summary>
    public ICollection<string> FormerApplications { get; } = [];

    /// <summary>The table of the fences, and whether only tenants have databases.</summary>
    public SqlFenceOptions Fence { get; } = new() { AddsRows = true, CreatesTables = true };

    /// <summary>Whether <see cref="CreateTables"/> was set to both values, so that the order of the modules would decide.</summary>
    internal bool IsContradictory { get; private set; }

    /// <summary>The host runs them as a set only if the application has a job.</summary>
    internal JobSetWorkload Jobs { get; } = new();

    /// <summary>Sets options for all jobs of the application, such as the time zone. A job's own options override them.</summary>
    public void ConfigureJobDefaults(Action<ScheduleOptions> configure) =>
        Jobs.Defaults += configure ?? throw new ArgumentNullException(nameof(configure));

    /// <summary>Lets a configuration override the jobs' schedules and options in code. It is read once, at the startup.</summary>
    /// <param name="configuration">Has a section for each job that differs, with the keys of <see cref="ScheduleOptions"/> or
    /// the expression as its value. It may be missing. The host does not start if it has an unknown job or key.</param>
    public void ConfigureJobs(IConfiguration configuration) =>
        Jobs.Configurations.Add(configuration ?? throw new ArgumentNullException(nameof(configuration)));

    /// <summary>Sets how many jobs a replica runs at a time, and how often it reads their tenants and schedules.</summary>
    public void ConfigureJobSet(Action<JobSetOptions> configure) =>
        Jobs.Configure += configure ?? throw new ArgumentNullException(nameof(configure));
}
