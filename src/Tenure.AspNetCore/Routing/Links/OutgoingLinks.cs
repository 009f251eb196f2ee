using System.Diagnostics;
using System.Net;
using Microsoft.Net.Http.Headers;

namespace Tenure.AspNetCore;

/// <summary>The sender's side of each <see cref="Link"/>. All requests to one receiver share one.</summary>
internal sealed class OutgoingLinks : IDisposable
{
    /// <summary>
    /// A proxy that buffers responses never confirms a link, so requests are sent anyway after this time. An attempt to
    /// connect fails earlier.
    /// </summary>
    public static readonly TimeSpan ConfirmTimeout = Forwarder.ConnectTimeout + TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<Receiver, Link> _links = [];
    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HttpMessageInvoker _client;
    private readonly Introducer? _introducer;
    private readonly FailureLog _failures;

    /// <param name="handler">Only for links, so that they do not count against a limit of connections.</param>
    /// <param name="introducer">Null in a gateway.</param>
    /// <param name="failures">Receives the reason why a link could not be opened.</param>
    public OutgoingLinks(SocketsHttpHandler handler, Introducer? introducer, FailureLog failures)
    {
        // Otherwise the handler keeps reading a response that was disposed of, and the receiver keeps waiting.
        handler.ResponseDrainTimeout = TimeSpan.Zero;
        _client = new HttpMessageInvoker(handler);
        _introducer = introducer;
        _failures = failures;
    }

    /// <summary>
    /// Returns the link to a receiver, opens it if there is none, and enters it. The caller must leave <see cref="Link.Requests"/>.
    /// </summary>
    /// <param name="receiver">Where the request goes.</param>
    /// <param name="host">The request's <c>Host</c> header, which the receiver's certificate must match.</param>
    public Link Enter(Receiver receiver, string? host)
    {
        lock (_gate)
        {
            if (!_links.TryGetValue(receiver, out Link? link))
            {
                link = new Link();
                _links.Add(receiver, link);
                // The link outlives the request, and must not keep its context.
                using (ExecutionContext.SuppressFlow()) _ = Task.Run(() => RunAsync(link, receiver, host));
            }

            // This succeeds, because a link is removed before it is closed.
            link.Requests.TryEnter();
            return link;
        }
    }

    /// <summary>Makes the next request open a new link.</summary>
    public void Remove(Receiver receiver, Link link)
    {
        lock (_gate)
        {
            if (_links.GetValueOrDefault(receiver) == link) _links.Remove(receiver);
        }

        link.Removed.TrySetResult();
    }

    /// <summary>Returns null if the receiver has no <see cref="LeaseStamp"/> for the election.</summary>
    public async Task<string?> RequestStampAsync(Receiver receiver, string? host, string election, CancellationToken timeout)
    {
        using HttpResponseMessage response =
            await SendAsync(HttpMethod.Get, receiver, host, (LeaseStamp.Header, Uri.EscapeDataString(election)), timeout);
        return response.Headers.TryGetValues(LeaseStamp.Header, out var values) ? values.First() : null;
    }

    public void Dispose()
    {
        _disposed.TrySetResult();
        _client.Dispose();
    }

    private async Task RunAsync(Link link, Receiver receiver, string? host)
    {
        // A link outlasts the request that opens it.
        using Activity untraced = Untraced.Start();
        using CancellationTokenSource lifetime = new(Link.Lifetime);
        using CancellationTokenSource unconfirmed = new(ConfirmTimeout);
        unconfirmed.Token.Register(() => link.MaySend.TrySetResult(true));
        _ = IntroduceAsync(link, receiver, host);
        try
        {
            using HttpResponseMessage response = await OpenAsync(receiver, host, lifetime.Token);
            string? state = response.Headers.TryGetValues(Link.Header, out var values) ? values.First() : null;
            if (state == Link.Refused) return;
            // A proxy cannot reach the receiver, so requests must wait for the next one.
            if (response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout) response.EnsureSuccessStatusCode();

            // A proxy may respond to OPTIONS itself. Requests then go without protection.
            link.MaySend.TrySetResult(true);
            if (state != Link.Open) response.Dispose();
            using CancellationTokenSource closed = new();
            Task stops = state == Link.Open ? WaitForStopAsync(response, closed.Token) : _disposed.Task;
            await Task.WhenAny(stops, link.Removed.Task, _disposed.Task, Task.Delay(Timeout.InfiniteTimeSpan, lifetime.Token));

            Remove(receiver, link);
            await link.Requests.CloseAsync();
            await closed.CancelAsync();
        }
        catch (Exception exception)
        {
            Report(receiver, exception);
        }
        finally
        {
            Remove(receiver, link);
            link.MaySend.TrySetResult(false);
        }
    }

    /// <summary>
    /// Introduces this replica to a link's receiver. That takes a request of its own, because a proxy may buffer the link's response, or
    /// respond to OPTIONS itself.
    /// </summary>
    private async Task IntroduceAsync(Link link, Receiver receiver, string? host)
    {
        try
        {
            link.Introduced.SetResult(_introducer is null
                ? new Introduction.Anonymous()
                : await _introducer.IntroduceAsync(
                    (sender, timeout) => SendAsync(HttpMethod.Get, receiver, host, (Introduction.Header, sender), timeout)));
            if (await link.MaySend.Task) _failures.Recovered(nameof(RoutingLogMessages.LinkFailed));
        }
        catch (Exception exception)
        {
            // A link that has failed too has reported the cause.
            if (await link.MaySend.Task) Report(receiver, exception);
            Remove(receiver, link);
            link.Introduced.SetResult(null);
        }
    }

    private void Report(Receiver receiver, Exception exception)
    {
        string reason = exception.GetBaseException().Message;
        if (exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError })
            reason = $"{reason.TrimEnd('.')}. Trust the certificate in ConfigureHandler, or give the replicas another Address";
        if (!_disposed.Task.IsCompleted) _failures.For(reason).LinkFailed(receiver.Address, reason);
    }

    /// <summary>Sends the request that opens a link.</summary>
    private async Task<HttpResponseMessage> OpenAsync(Receiver receiver, string? host, CancellationToken lifetime)
    {
        try
        {
            return await SendAsync(HttpMethod.Options, receiver, host, header: null, lifetime);
        }
        catch (HttpRequestException exception) when (!Forwarder.IsConnectFailure(exception))
        {
            // Some proxies close the connection for an unusual method. One whose replica is gone closes it again.
            return await SendAsync(HttpMethod.Get, receiver, host, header: null, lifetime);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, Receiver receiver, string? host, (string Name, string Value)? header, CancellationToken lifetime)
    {
        using HttpRequestMessage request = new(method, receiver.Address)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = receiver.VersionPolicy,
        };
        request.Headers.Add(Link.Header, Link.Open);
        if (header is var (name, value)) request.Headers.Add(name, value);
        if (!string.IsNullOrEmpty(host)) request.Headers.TryAddWithoutValidation(HeaderNames.Host, host);
        return await _client.SendAsync(request, lifetime);
    }

    /// <summary>Waits for the second byte. Also returns if the connection breaks.</summary>
    private static async Task WaitForStopAsync(HttpResponseMessage response, CancellationToken closed)
    {
        Stream body = await response.Content.ReadAsStreamAsync(closed);
        Task read = body.ReadExactlyAsync(new byte[2], closed).AsTask();
        await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}

/// <summary>A process that requests are forwarded to, and how to choose the version of HTTP.</summary>
internal readonly record struct Receiver(Uri Address, HttpVersionPolicy VersionPolicy);
