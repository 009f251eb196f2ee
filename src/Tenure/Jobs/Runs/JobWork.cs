namespace Tenure.Jobs;

/// <summary>Calls a job for one attempt of a tick.</summary>
internal delegate Task JobWork(RunContext run, Tick tick, CancellationToken lost);
