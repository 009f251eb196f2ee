using System.Security.Authentication;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>Handles the failures of StackExchange.Redis.</summary>
internal static class RedisErrors
{
    /// <summary>Parts of the messages of server and client. Their exception types also have transient causes.</summary>
    private static readonly string[] Permanent =
    [
        "NOAUTH", "WRONGPASS", "NOPERM", "ACL failure", "The user executing the script", "unknown command",
        "DB index is out of range", "has been disabled",
    ];

    /// <summary>Whether the failure lasts until somebody changes the configuration or the key.</summary>
    public static bool IsPermanent(Exception? exception) => exception switch
    {
        null => false,
        InvalidDataException or NotSupportedException or ObjectDisposedException or AuthenticationException => true,
        // The client also calls it an authentication failure if a connection was lost during a TLS handshake.
        RedisConnectionException
        {
            FailureType: ConnectionFailureType.AuthenticationFailure,
            InnerException: not (IOException or ObjectDisposedException),
        } => true,
        RedisException or RedisCommandException
            when Permanent.Any(part => exception.Message.Contains(part, StringComparison.Ordinal)) => true,
        // An inner ObjectDisposedException is about the socket of a lost connection, not about the multiplexer.
        _ => exception.InnerException is not ObjectDisposedException && IsPermanent(exception.InnerException),
    };

    /// <summary>
    /// Stops waiting for a command, which the client cannot cancel. If the command fails later, its exception is not
    /// reported as unobserved.
    /// </summary>
    public static Task<T> OrCancelAsync<T>(this Task<T> command, CancellationToken cancellationToken)
    {
        _ = command.ContinueWith(
            failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default);
        return command.WaitAsync(cancellationToken);
    }
}
