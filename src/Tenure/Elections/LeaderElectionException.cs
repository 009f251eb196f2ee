namespace Tenure;

/// <summary>The backend refused a request, or could not be reached.</summary>
public class LeaderElectionException : Exception
{
    /// <summary>Creates the exception. The message is one line that names the service.</summary>
    public LeaderElectionException(string message, bool isTransient, Exception? inner = null)
        : base(message, inner)
    {
        IsTransient = isTransient;
    }

    /// <summary>Whether a later attempt can succeed. A campaign retries by itself.</summary>
    public bool IsTransient { get; }

    /// <summary>
    /// The cause without the record's name, if the message names a record although the whole service may have failed.
    /// <see cref="FailureLog"/> compares it, to log an outage once and not for each record.
    /// </summary>
    internal string? SharedCause { get; init; }

    /// <summary>Whether the service has returned a record that cannot be used, and so has not refused the request.</summary>
    internal bool IsDamage { get; init; }

    /// <summary>Whether the user has set up only what an election needs, and no place for records.</summary>
    internal bool LacksRecords { get; init; }
}
