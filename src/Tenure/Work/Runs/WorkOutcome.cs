namespace Tenure;

/// <summary>How the user's code has ended. Each kind of work decides what follows: it resigns, retries or restarts.</summary>
/// <param name="Thrown">What the code threw, if anything.</param>
internal abstract record WorkOutcome(Exception? Thrown)
{
    /// <summary>Distinguishes the refusal of an outdated token, which is a fence's job, from an error of the work.</summary>
    public static WorkOutcome Of(Exception exception)
    {
        FenceRefusedException? refusal = FenceRefusedException.FindIn(exception);
        bool isOutdated = refusal?.Problem is FenceProblem.StaleToken or FenceProblem.HeldByAnother or FenceProblem.LeaseEnded;
        return isOutdated ? new Refused(exception, refusal!) : new Failed(exception);
    }

    /// <summary>It has returned, before or after a cancellation.</summary>
    public sealed record Returned() : WorkOutcome(Thrown: null);

    /// <summary>It has stopped because it was cancelled, or the leadership was over before it could start.</summary>
    public sealed record Cancelled(Exception? Thrown) : WorkOutcome(Thrown);

    /// <summary>A fence has refused a token, because it knows a newer one or the lease had expired.</summary>
    public sealed record Refused(Exception Exception, FenceRefusedException Refusal) : WorkOutcome(Exception);

    public sealed record Failed(Exception Exception) : WorkOutcome(Exception);
}
