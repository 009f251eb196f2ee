namespace Tenure.Lab.Demo.Workers;

/// <summary>The orders that the demo gives a worker, one per line of the worker's standard input.</summary>
internal static class WorkerOrder
{
    /// <summary>The worker stops itself before its next write, after it has checked its lease.</summary>
    public const string Pause = "pause";

    /// <summary>From now on the worker writes to the database whose connection string follows after a space.</summary>
    public const string Database = "database";

    /// <summary>From now on the worker writes to the plain directory.</summary>
    public const string Unfence = "unfence";

    /// <summary>
    /// From now on the worker is a replica of a job set, whose job writes one record to the fenced directory each second. A
    /// path follows after a space. Any replica may get the next run, so a file there replaces the order <see cref="Pause"/>.
    /// </summary>
    public const string Schedule = "schedule";
}
