using Tenure.Startup;

namespace Tenure;

/// <summary>A startup step has failed, or this replica has waited too long for it. The host does not start.</summary>
public sealed class StartupStepException : Exception
{
    internal StartupStepException(StartupStep step, string reason, Exception? cause = null)
        : base(OneLine.Of($"The startup step '{step.Name}' of '{step.Owner}' has not succeeded: {reason}"), cause) => Step = step.Name;

    /// <summary>An ORM's own message may only refer to its inner exception.</summary>
    internal StartupStepException(StartupStep step, Exception cause, string advice = "")
        : this(step, (cause is FenceException or LeaderElectionException ? cause.Message : WithRoot(cause)) + advice, cause)
    {
    }

    /// <summary>The step's name.</summary>
    public string Step { get; }

    private static string WithRoot(Exception cause) =>
        cause.Message.Contains(Reason.Of(cause), StringComparison.Ordinal) ? cause.Message : $"{cause.Message} ({Reason.Of(cause)})";
}
