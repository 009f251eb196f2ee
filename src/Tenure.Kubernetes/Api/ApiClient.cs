using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Api;

/// <summary>Sends one candidate's requests to the API server. Each request has its own timeout.</summary>
internal sealed class ApiClient : IDisposable
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(1);

    private readonly SharedResource<Connections.Key, Connections>.Handle _connections;
    private readonly TimeSpan _lease;
    private readonly ElectionRuntime _runtime;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<string, ValueTuple> _permitted = [];
    private readonly RetryAfter _retryAfter;

    /// <param name="options">Valid options.</param>
    public ApiClient(ElectionContext context, KubernetesOptions options)
    {
        _runtime = context.Runtime;
        _time = _runtime.Time;
        _lease = context.Options.LeaseDuration;
        _connections = Connections.Acquire(options, _runtime);
        _retryAfter = context.Family.Share(() => new RetryAfter(_time));
        Timeouts = context.Family
            .Share(() => new AttemptTimeouts(options.AttemptTimeout, isFixed: options.GivenAttemptTimeout is not null, () => 1, _time))
            .Follow(_lease);
        ApiErrors = new ApiErrors(Access);
    }

    public Access Access => _connections.Value.Access;

    public ApiErrors ApiErrors { get; }

    public AttemptTimeouts Timeouts { get; }

    /// <summary>Sends a request for one object or one page of a list.</summary>
    /// <param name="what">A description of the request, for messages.</param>
    public async Task<JsonObject> RequestAsync(
        HttpMethod method, string path, JsonObject? body, string what, RequestKind kind, CancellationToken cancellationToken)
    {
        TimeSpan timeout = kind switch
        {
            RequestKind.List => ListTimeout,
            RequestKind.Renewal => Timeouts.ForRenewal(_lease, Timeouts.ForAttempt),
            _ => Timeouts.ForAttempt,
        };
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        using TimeoutScope attempt = _runtime.StartTimeout(timeout, either.Token);
        try
        {
            using HttpResponseMessage response = await SendAsync(method, path, body, kind, attempt);
            byte[] content = await response.Content.ReadAsByteArrayAsync(attempt.Token);
            if (!response.IsSuccessStatusCode) throw Refusal(response, content, what, kind);
            _permitted.TryAdd(what, default);
            return ReadObject(content);
        }
        catch (Exception exception)
        {
            throw Translate(exception, timeout, cancellationToken);
        }
    }

    /// <summary>Opens a stream of lines. The timeout is for its beginning only; after that the stream may last.</summary>
    public async Task<LineStream> StreamAsync(string path, string what, CancellationToken cancellationToken)
    {
        TimeSpan timeout = Timeouts.ForAttempt;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        using TimeoutScope attempt = _runtime.StartTimeout(timeout, either.Token);
        HttpResponseMessage? response = null;
        try
        {
            response = await SendAsync(HttpMethod.Get, path, null, RequestKind.Watch, attempt);
            if (!response.IsSuccessStatusCode)
                throw Refusal(response, await response.Content.ReadAsByteArrayAsync(attempt.Token), what, RequestKind.Watch);
            return new LineStream(response, await response.Content.ReadAsStreamAsync(attempt.Token), ApiErrors, _closing.Token);
        }
        catch (Exception exception)
        {
            response?.Dispose();
            throw Translate(exception, timeout, cancellationToken);
        }
    }

    /// <summary>Stops the requests and watches of this candidate.</summary>
    public void Dispose()
    {
        _ = _closing.CancelAsync();
        _connections.Dispose();
    }

    /// <summary>If the server refuses the credentials, the request is repeated with those that the kubeconfig has now.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, JsonObject? body, RequestKind kind, TimeoutScope attempt)
    {
        Credentials used = Access.Stored;
        HttpResponseMessage response = await SendOnceAsync(method, path, body, kind, attempt);
        if (response.StatusCode != HttpStatusCode.Unauthorized) return response;
        if (!await _runtime.RunBlocking(() => Access.ReloadCredentials(used))) return response;
        response.Dispose();
        return await SendOnceAsync(method, path, body, kind, attempt);
    }

    private async Task<HttpResponseMessage> SendOnceAsync(
        HttpMethod method, string path, JsonObject? body, RequestKind kind, TimeoutScope attempt)
    {
        attempt.Token.ThrowIfCancellationRequested();
        await WaitForRetryAfterAsync(kind, attempt.Token);
        using HttpRequestMessage request = new(method, path);
        if (body is not null) request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        long sent = _time.GetTimestamp();
        // A short lease cannot wait for the timeout. Its next renewal must already avoid a connection that hangs.
        TimeSpan stallTime = AttemptTimeouts.MaxResponseTime(_lease);
        HttpResponseMessage response = await _connections.Value.SendAsync(request, kind, stallTime, attempt);
        if (kind != RequestKind.List) Timeouts.Responded(_time.GetElapsedTime(sent));
        return response;
    }

    private JsonObject ReadObject(byte[] content)
    {
        try
        {
            return JsonNode.Parse(content) as JsonObject ?? throw ApiErrors.Unintelligible("the response is not a JSON object");
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException)
        {
            throw ApiErrors.Unintelligible("the response is not JSON");
        }
    }

    private KubernetesException Refusal(HttpResponseMessage response, byte[] content, string what, RequestKind kind)
    {
        ApiStatus? status = ApiStatus.Parse(content);
        TimeSpan retryAfter = response.Headers.RetryAfter?.Delta ?? TimeSpan.FromSeconds(status?.Details?.RetryAfterSeconds ?? 0);
        bool isOverloaded = response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable;
        if (isOverloaded && retryAfter > TimeSpan.Zero) _retryAfter.Set(kind, retryAfter.AtMost(LongestWait));

        bool mayBeStarting = _permitted.ContainsKey(what) || _connections.Value.MayBeStarting;
        return ApiErrors.Of(what, response.StatusCode, status, mayBeStarting);
    }

    /// <summary>Waits if the server is overloaded and has specified when the next request may come.</summary>
    private async Task WaitForRetryAfterAsync(RequestKind kind, CancellationToken cancellationToken)
    {
        TimeSpan left = _retryAfter.Remaining(kind);
        if (left <= TimeSpan.Zero) return;
        if (left > Timeouts.Usual) throw ApiErrors.Throttled(left);
        await _runtime.DelayAsync(left, cancellationToken);
    }

    private Exception Translate(Exception failed, TimeSpan timeout, CancellationToken cancellationToken) => failed switch
    {
        OperationCanceledException when cancellationToken.IsCancellationRequested => failed,
        OperationCanceledException when _closing.IsCancellationRequested => ApiErrors.Disposed(failed),
        OperationCanceledException => TimedOut(timeout),
        _ => ApiErrors.Of(failed),
    };

    private KubernetesException TimedOut(TimeSpan timeout)
    {
        Timeouts.TimedOut(server: 0, timeout);
        return ApiErrors.NoResponse(timeout);
    }
}
