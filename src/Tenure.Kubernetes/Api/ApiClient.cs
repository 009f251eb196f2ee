using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Connections;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Api;

/// <summary>Sends one candidate's requests to the API server. Each request has its own timeout.</summary>
internal sealed class ApiClient : IDisposable
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly Access _access;
    private readonly Connections _connections;
    private readonly TimeSpan _attemptTimeout;
    private readonly ElectionRuntime _runtime;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<string, ValueTuple> _permitted = [];
    private readonly Lock _gate = new();
    private long _retryAfterReceivedAt;
    private TimeSpan _retryAfter;

    /// <param name="access">The connection settings for this client alone. They are disposed of with it.</param>
    public ApiClient(Access access, TimeSpan attemptTimeout, ElectionRuntime runtime)
    {
        _access = access;
        _attemptTimeout = attemptTimeout;
        Allowance = new ConnectAllowance(attemptTimeout, servers: 1, runtime.Time);
        _runtime = runtime;
        _time = runtime.Time;
        ApiErrors = new ApiErrors(access);
        _connections = new Connections(access);
    }

    public ApiErrors ApiErrors { get; }

    public ConnectAllowance Allowance { get; }

    /// <summary>Sends a request for one object, with the timeout of one attempt.</summary>
    /// <param name="what">A description of the request, for messages.</param>
    /// <param name="isRenewal">Whether it must also get through while the thread pool is starved. It may then be sent twice.</param>
    public async Task<JsonObject> RequestAsync(
        HttpMethod method, string path, JsonObject? body, string what, bool isRenewal, CancellationToken cancellationToken)
    {
        TimeSpan timeout = Allowance.Timeout;
        using CancellationTokenSource late = new(timeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken, _closing.Token);
        try
        {
            using HttpResponseMessage response = await SendAsync(method, path, body, isRenewal, either.Token);
            byte[] content = await response.Content.ReadAsByteArrayAsync(either.Token);
            if (!response.IsSuccessStatusCode) throw Refusal(response, content, what, _permitted.ContainsKey(what));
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
        TimeSpan timeout = Allowance.Timeout;
        using CancellationTokenSource late = new(timeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken, _closing.Token);
        HttpResponseMessage? response = null;
        try
        {
            response = await SendAsync(HttpMethod.Get, path, null, isRenewal: false, either.Token);
            if (!response.IsSuccessStatusCode)
                throw Refusal(response, await response.Content.ReadAsByteArrayAsync(either.Token), what, wasPermitted: false);
            return new LineStream(response, await response.Content.ReadAsStreamAsync(either.Token), ApiErrors);
        }
        catch (Exception exception)
        {
            response?.Dispose();
            throw Translate(exception, timeout, cancellationToken);
        }
    }

    /// <summary>Stops all present requests.</summary>
    public void Dispose()
    {
        _ = _closing.CancelAsync();
        _connections.Dispose();
        _access.Dispose();
    }

    /// <summary>If the server refuses the credentials, the request is repeated with those that the kubeconfig has now.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, JsonObject? body, bool isRenewal, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await SendOnceAsync(method, path, body, isRenewal, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized || !await _runtime.RunBlocking(_access.ReloadCredentials)) return response;
        response.Dispose();
        return await SendOnceAsync(method, path, body, isRenewal, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendOnceAsync(
        HttpMethod method, string path, JsonObject? body, bool isRenewal, CancellationToken cancellationToken)
    {
        await WaitForRetryAfterAsync(cancellationToken);
        using HttpRequestMessage request = new(method, path);
        if (body is not null) request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        long sent = _time.GetTimestamp();
        HttpResponseMessage response = await _connections.SendAsync(request, isRenewal, cancellationToken);
        Allowance.Succeeded(_time.GetElapsedTime(sent));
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

    private KubernetesException Refusal(HttpResponseMessage response, byte[] content, string what, bool wasPermitted)
    {
        ApiStatus? status = ApiStatus.Parse(content);
        TimeSpan? wait = response.Headers.RetryAfter?.Delta
            ?? (status?.Details?.RetryAfterSeconds is > 0 and { } seconds ? TimeSpan.FromSeconds(seconds) : null);
        if (wait is { } retryAfter && response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable)
        {
            lock (_gate) (_retryAfter, _retryAfterReceivedAt) = (retryAfter < LongestWait ? retryAfter : LongestWait, _time.GetTimestamp());
        }

        return ApiErrors.Of(what, response.StatusCode, status, wasPermitted);
    }

    /// <summary>
    /// Waits if the server is overloaded and has specified when the next request may come. No request is sent earlier.
    /// </summary>
    private async Task WaitForRetryAfterAsync(CancellationToken cancellationToken)
    {
        TimeSpan left;
        lock (_gate) left = _retryAfter - _time.GetElapsedTime(_retryAfterReceivedAt);
        if (left <= TimeSpan.Zero) return;
        if (left > _attemptTimeout) throw ApiErrors.Throttled(left);
        await Task.Delay(left, _time, cancellationToken);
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
        Allowance.TimedOut(server: 0);
        return ApiErrors.NoResponse(timeout);
    }
}
