using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Api;

/// <summary>
/// Creates the error messages about the API server. Each is one line that names the server, and each error says whether
/// a retry can help.
/// </summary>
/// <param name="access">How to reach the server, and with which credentials.</param>
internal sealed class ApiErrors(Access access)
{
    private const string Permissions =
        "the candidate needs the permissions get, create, update and watch on leases.coordination.k8s.io there: "
        + "see docs/backends/kubernetes.md";

    public KubernetesException NoResponse(TimeSpan within) =>
        new($"{Place}: no response within {within.TotalMilliseconds:0} ms", isTransient: true);

    public KubernetesException Throttled(TimeSpan wait) =>
        new(
            $"{Place}: the server asks for a pause of another {wait.TotalSeconds:0.#} s",
            isTransient: true,
            HttpStatusCode.TooManyRequests);

    public KubernetesException Disposed(Exception inner) =>
        new($"{Place}: {CandidateLifetime.DisposedMessage}", isTransient: false, inner: inner);

    public KubernetesException Unintelligible(string what) => new($"{Place}: {what}, but a Lease was expected", isTransient: false);

    /// <summary>A line of a watch was incomplete. This can happen, because the server may stop at any moment.</summary>
    public KubernetesException CutOff(string request) => new($"{Place}: {request}: a line is not an event of a watch", isTransient: true);

    /// <summary>Somebody has edited the Lease by hand, and must correct it.</summary>
    public KubernetesException Unusable(string what) => new($"{Place}: {what}", isTransient: false);

    public KubernetesException KeepsChanging(string request, int attempts) =>
        new($"{Place}: {request}: others changed the Lease during each of {attempts} attempts", isTransient: true);

    /// <summary>The failure in an event. A watch that has already begun reports its errors in this way.</summary>
    public KubernetesException OfEvent(string request, ApiStatus? status) =>
        Of(request, (HttpStatusCode)(status?.Code ?? (int)HttpStatusCode.InternalServerError), status);

    /// <summary>The failure for a response with an error code.</summary>
    /// <param name="request">The request, such as <c>GET leases "report" in the namespace "default"</c>.</param>
    /// <param name="mayBeStarting">Whether the server has permitted such a request before, or has just returned after an outage.</param>
    public KubernetesException Of(string request, HttpStatusCode code, ApiStatus? status, bool mayBeStarting = false)
    {
        string serverText = status?.Message is { Length: > 0 } message
            ? message.ReplaceLineEndings(" ")
            : code == HttpStatusCode.NotFound
                ? "the server does not know this path; it must be an API server with coordination.k8s.io/v1, which "
                    + "Kubernetes has since 1.14"
                : "the server gave no reason";
        bool concernsServer = code is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
        return new KubernetesException(
            $"{Place}: {request}: {serverText} ({(int)code} {status?.Reason ?? code.ToString()}){Rule(code, status)}",
            CanHeal(code, mayBeStarting),
            code,
            status)
        {
            SharedCause = concernsServer ? $"{Place}: {serverText} ({(int)code})" : null,
        };
    }

    public KubernetesException Of(Exception failed) => failed switch
    {
        KubernetesException known => known,
        ObjectDisposedException => Disposed(failed),
        ConfigurationException => new($"{Place}: {failed.Message}", access.CredentialsCanChange, inner: failed),
        HttpRequestException { InnerException: AuthenticationException refused } =>
            new($"{Place}: {OneLine(refused)}; the server's certificate must come from the configured certificate "
                + "authority, and must be for the "
                + "name in its address", isTransient: false, inner: failed),
        HttpRequestException or SocketException or IOException => new($"{Place}: {OneLine(failed)}", isTransient: true, inner: failed),
        _ => new($"{Place}: {OneLine(failed)}", isTransient: false, inner: failed),
    };

    /// <summary>The server's address. It does not contain the user and password of the proxy.</summary>
    private string Place => access.Proxy.GetProxy(access.Server) is { } proxy
        ? $"Kubernetes at {access.Server.Authority}, through the proxy {proxy.Authority}"
        : $"Kubernetes at {access.Server.Authority}";

    private string Rule(HttpStatusCode code, ApiStatus? status) => code switch
    {
        HttpStatusCode.Unauthorized when !access.MaySendCredentials => "; credentials are only sent over https",
        HttpStatusCode.Unauthorized => $"; the credentials come from {access.Source}",
        HttpStatusCode.Forbidden => "; " + Permissions,
        HttpStatusCode.NotFound when status?.Details?.Kind == "namespaces" => "; create it by hand",
        _ => "",
    };

    /// <summary>
    /// Whether a retry can help. If the server refuses credentials, a retry helps only if they come from a file that
    /// may be renewed. A server that has just started forbids everything until it has read its rules, so a client that
    /// had the permission before tries again.
    /// </summary>
    private bool CanHeal(HttpStatusCode code, bool mayBeStarting) => code switch
    {
        HttpStatusCode.Unauthorized => access.CredentialsCanChange,
        HttpStatusCode.Forbidden => mayBeStarting,
        HttpStatusCode.RequestTimeout or HttpStatusCode.Conflict or HttpStatusCode.Gone or HttpStatusCode.TooManyRequests => true,
        _ => (int)code >= 500,
    };

    private static string OneLine(Exception failed) => Reason.Of(failed).ReplaceLineEndings(" ");
}
