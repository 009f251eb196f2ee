namespace Tenure;

/// <summary>
/// An action of <see cref="ScheduledJob.IfUnchanged"/> was refused, because what it acts on has changed. It has had no effect, but an
/// earlier call with the same version may have.
/// </summary>
/// <param name="message">Says what has changed.</param>
public sealed class JobChangedException(string message) : LeaderElectionException(message, isTransient: false);
