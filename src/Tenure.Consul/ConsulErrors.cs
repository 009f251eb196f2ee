using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Tenure.Consul;

/// <summary>
/// Creates the error messages about one agent. Each is one line that names the agent, and each error says whether a
/// retry can help.
/// </summary>
internal sealed class ConsulErrors(string address, string key, string keyPrefix)
{
    private const int LongestQuotation = 300;

    /// <summary>How Consul says that a token lacks a permission. The HTTP status varies.</summary>
    private const string Forbidden = "Permission denied";

    /// <summary>How Consul says that a session is shorter or longer than the servers allow.</summary>
    private const string WrongTtl = "Invalid Session TTL";

    public LeaderElectionException Disposed() => Error(CandidateLifetime.DisposedMessage, isTransient: false);

    public LeaderElectionException NoResponse(TimeSpan within) =>
        Error($"no response within {within.TotalMilliseconds:0} ms", isTransient: true);

    /// <summary>The request got no response. A retry helps unless one side does not trust the other's certificate.</summary>
    public LeaderElectionException Of(Exception failed) => Error(Reason.Of(failed), !IsOfCertificates(failed), failed);

    /// <summary>
    /// Consul refused the request. A retry helps after errors of the servers, such as a missing leader, and after a
    /// rate limit.
    /// </summary>
    public LeaderElectionException Refused(HttpStatusCode status, string body)
    {
        if (status == HttpStatusCode.Forbidden) return Denied(body);
        if (body.Contains(WrongTtl, StringComparison.Ordinal))
            return Error($"{body}; the limits are the servers' session_ttl_min and a day", isTransient: false);
        bool isTransient = status is >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests;
        return Error($"{(int)status} {body}", isTransient);
    }

    /// <summary>Consul refused a step of a transaction. Null if a retry can help.</summary>
    public LeaderElectionException? OfStep(string what) => what.Contains(Forbidden, StringComparison.Ordinal) ? Denied(what) : null;

    public LeaderElectionException NotConsul(string why) =>
        Error($"this is not a response from Consul: {why}; the address must be that of an agent's HTTP API", isTransient: false);

    /// <summary>The key belongs to somebody else. We leave it alone, because only its owner knows what it is for.</summary>
    public LeaderElectionException NotOurs(ulong flags) => Error(
        $"the key '{key}' has the flags {flags}, but an election's key has {KeyFlags.Plain}; "
        + "it belongs to somebody else and was not changed: "
        + "use another election name, set KeyPrefix, or delete the key",
        isTransient: false);

    private static bool IsOfCertificates(Exception? failed) =>
        failed is not null && (failed is AuthenticationException or CryptographicException || IsOfCertificates(failed.InnerException));

    private LeaderElectionException Denied(string what) => Error(
        $"{what}; the token needs key_prefix \"{keyPrefix}\" {{ policy = \"write\" }} for the key '{key}', and "
        + "session_prefix \"\" { policy = \"write\" } for the agent's node",
        isTransient: false);

    private LeaderElectionException Error(string what, bool isTransient, Exception? inner = null)
    {
        string line = what.ReplaceLineEndings(" ").Trim();
        return new LeaderElectionException(
            $"Consul at {address}: {(line.Length <= LongestQuotation ? line : line[..LongestQuotation] + "…")}",
            isTransient,
            inner);
    }
}
