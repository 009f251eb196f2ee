using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json;
using Tenure.Node;
using Tenure.Node.Peers;

namespace Tenure.Server.Dashboard;

/// <summary>Queries one other member for its report, and remembers the last response.</summary>
internal sealed class MemberProbe(HttpClient http, TimeProvider time)
{
    /// <summary>After this time, the last response says nothing about the present. That happens when nobody polled for a while.</summary>
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(3);

    private static readonly HttpRequestOptionsKey<bool> IsSecure = new("tls");

    private Task _polling = Task.CompletedTask;
    private long _polledAt;
    private long _respondedAt;
    private string? _problem;

    /// <summary>The difference between our clock and the member's, and how long the question took that measured it.</summary>
    private (TimeSpan Difference, TimeSpan Trip) _clock = (TimeSpan.Zero, TimeSpan.MaxValue);

    /// <summary>The member's last report, with its times by our own clock; null if it has never responded.</summary>
    public MemberReport? Report { get; private set; }

    /// <summary>Whether it is known how the member does now.</summary>
    public bool IsFresh => _respondedAt != 0 && time.GetElapsedTime(_respondedAt) < Freshness;

    /// <summary>Why the report is old or missing; null if it is new.</summary>
    public string? Problem => IsFresh ? _problem : "has not responded yet";

    /// <summary>Whether the member gives no usable response.</summary>
    public bool IsSilent => IsFresh && _problem is not null;

    /// <summary>
    /// Opens a connection. The framework would keep the certificates of its first connection, so it sees only plain http,
    /// and TLS is added here.
    /// </summary>
    public static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, PeerStreams streams, HostConnector hosts, CancellationToken cancellationToken)
    {
        (Socket socket, _) = await hosts.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, first: 0, cancellationToken);
        try
        {
            bool isSecure = context.InitialRequestMessage.Options.TryGetValue(IsSecure, out bool tls) && tls;
            return await streams.ConnectAsync(socket, context.DnsEndPoint.Host, isSecure, cancellationToken);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Polls again, if the last request is long enough ago.</summary>
    /// <returns>A task that ends with the response, or without one.</returns>
    public Task Poll(Member member, TimeSpan interval)
    {
        if (_polling.IsCompleted && (_polledAt == 0 || time.GetElapsedTime(_polledAt) >= interval))
        {
            _polledAt = time.GetTimestamp();
            _polling = PollAsync(member);
        }

        return _polling;
    }

    private async Task PollAsync(Member member)
    {
        _problem = member.ClientUrls is [var url, ..] ? await TryFetchAsync(url) : "has not joined the cluster yet";
        _respondedAt = time.GetTimestamp();
    }

    /// <summary>Returns what went wrong, or null.</summary>
    private async Task<string?> TryFetchAsync(string url)
    {
        try
        {
            long requestedAt = time.GetTimestamp();
            UriBuilder address = new(url) { Scheme = Uri.UriSchemeHttp, Path = DashboardPages.MemberPath };
            using HttpRequestMessage question = new(HttpMethod.Get, address.Uri);
            question.Options.Set(IsSecure, url.StartsWith("https:", StringComparison.OrdinalIgnoreCase));
            using HttpResponseMessage response = (await http.SendAsync(question)).EnsureSuccessStatusCode();
            MemberReport report = await response.Content.ReadFromJsonAsync(DashboardJson.Default.MemberReport) ?? throw new JsonException();
            CompareClocks(time.GetElapsedTime(requestedAt), report.Now);
            Report = report.Shifted(_clock.Difference);
            return null;
        }
        catch (Exception exception)
            when (exception is HttpRequestException or SocketException or OperationCanceledException or JsonException or IOException)
        {
            return Explain(exception);
        }
    }

    /// <summary>
    /// The member read its clock between the question and the response, and most likely in the middle. So the quickest response
    /// estimates the difference best. It stays until another response contradicts it, because times must not flicker.
    /// </summary>
    private void CompareClocks(TimeSpan trip, DateTimeOffset theirs)
    {
        TimeSpan difference = time.GetUtcNow() - (trip / 2) - theirs;
        bool isBetter = trip < _clock.Trip || (difference - _clock.Difference).Duration() > (trip + _clock.Trip) / 2;
        if (isBetter) _clock = (difference.Duration() <= trip / 2 ? TimeSpan.Zero : difference, trip);
    }

    private static string Explain(Exception exception) => exception switch
    {
        OperationCanceledException => "does not respond in time",
        HttpRequestException { InnerException: ConnectException { IsRefused: true } } => "refuses connections",
        HttpRequestException { InnerException: AuthenticationException distrust } =>
            $"cannot be trusted: {distrust.GetBaseException().Message}",
        HttpRequestException { InnerException: ConnectException failure } => $"cannot be reached: {failure.Message}",
        SocketException => "resets connections",
        _ => "sends an invalid response",
    };
}
