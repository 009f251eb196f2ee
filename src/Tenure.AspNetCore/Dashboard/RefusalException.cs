using Microsoft.AspNetCore.Http;
using Tenure.Jobs;

namespace Tenure.AspNetCore;

/// <summary>Ends a request to the dashboard with a status, and one line for its user.</summary>
internal sealed class RefusalException(int status, string message) : Exception(OneLine.Of(message))
{
    public int Status => status;

    /// <summary>Whether the message is known to quote no error of a backend.</summary>
    public bool IsSafe { get; private init; }

    public static RefusalException BadRequest(string message) => new(StatusCodes.Status400BadRequest, message);

    public static RefusalException NotFound(string message) => new(StatusCodes.Status404NotFound, message);

    /// <summary>Returns null for an exception that no action is expected to throw.</summary>
    public static RefusalException? Of(Exception exception) => exception switch
    {
        RefusalException refusal => refusal,
        JobChangedException => new(StatusCodes.Status409Conflict, exception.Message) { IsSafe = true },
        ConsentNeededException => new(StatusCodes.Status428PreconditionRequired, exception.Message),
        LeaderElectionException { IsTransient: true } =>
            new(StatusCodes.Status503ServiceUnavailable, exception.Message),
        LeaderElectionException => new(StatusCodes.Status409Conflict, exception.Message),
        ArgumentException => BadRequest(exception.Message.Split(" (Parameter '")[0]),
        OperationCanceledException => new(
            StatusCodes.Status503ServiceUnavailable, "The backend does not respond. The action may still take effect."),
        _ => null,
    };
}
