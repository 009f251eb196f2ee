using System.Net.Security;
using Tenure.Connections;

namespace Tenure.Cli.Doctor;

/// <summary>
/// The pages that etcd and Tenure serve over HTTP/1.1 on the client port. Each response also contains the server's time.
/// </summary>
internal sealed class ServerPages : IDisposable
{
    /// <summary>etcd's metrics have about 100 KiB.</summary>
    private const int LongestPage = 8 << 20;

    private readonly HttpClient _http;

    public ServerPages(Uri server, TimeSpan timeout, SslClientAuthenticationOptions? security)
    {
        SocketsHttpHandler handler = new()
        {
            ConnectTimeout = timeout,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false, // As for gRPC: backends are not behind the web proxy that the environment names.
            ActivityHeadersPropagator = null,
            SslOptions = security ?? Tls.Options(trusted: null, own: null),
        };
        _http = new HttpClient(handler) { BaseAddress = server, Timeout = timeout, MaxResponseContentBufferSize = LongestPage };
    }

    /// <summary>How far the server's clock is ahead of this machine's; null before the first response.</summary>
    public ClockOffset? Clock { get; private set; }

    /// <summary>Returns a page, or the reason why there is none.</summary>
    public async Task<Reading<string>> ReadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            DateTimeOffset sent = TimeProvider.System.GetUtcNow();
            using HttpResponseMessage response = await _http.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
            if (response.Headers.Date is { } date)
            {
                ClockOffset offset = ClockOffset.Of(date, sent, TimeProvider.System.GetUtcNow());
                Clock = Clock?.And(offset) ?? offset;
            }

            return response.IsSuccessStatusCode
                ? Reading<string>.Found(await response.Content.ReadAsStringAsync(cancellationToken))
                : Reading<string>.Missing($"{path} returns status {(int)response.StatusCode}");
        }
        catch (Exception exception) when (Reason.IsHttpFailure(exception))
        {
            return Reading<string>.Missing($"{path}: {Reason.Of(exception)}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Reading<string>.Missing($"{path}: no response in time");
        }
    }

    /// <summary>
    /// Finds out whether another kind of server listens there: it responds, but not with etcd's version. Returns null if
    /// it may be etcd.
    /// </summary>
    public async Task<string?> IdentifyOtherServerAsync(CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync(new Uri("/version", UriKind.Relative), cancellationToken);
            string text = await response.Content.ReadAsStringAsync(cancellationToken);
            return text.Contains("etcdserver", StringComparison.Ordinal) ? null
                : text.Contains("HTTPS server", StringComparison.Ordinal) ? "the server speaks TLS; write https:// before its address"
                : "the server is neither etcd nor tenure serve: it speaks HTTP, but has no /version of etcd";
        }
        catch (HttpRequestException exception)
            when (exception.HttpRequestError is HttpRequestError.InvalidResponse or HttpRequestError.ResponseEnded)
        {
            // A server with TLS ends the connection in the same way if it misses a client certificate.
            return _http.BaseAddress!.Scheme == Uri.UriSchemeHttps
                ? null
                : "the server is neither etcd nor tenure serve: it does not speak HTTP";
        }
        catch (Exception exception) when (Reason.IsHttpFailure(exception)
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    public void Dispose() => _http.Dispose();
}
