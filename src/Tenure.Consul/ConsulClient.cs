using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Tenure.Consul;

/// <summary>
/// Sends requests to the HTTP API of one of several agents. A request goes to the agent that responded last, and is sent
/// only once, because only the caller knows whether it may be repeated. If an agent fails for a reason that another
/// agent may not have, the next request goes to the next agent.
/// </summary>
internal sealed class ConsulClient : IDisposable
{
    private readonly ConsulAgents _agents;
    private readonly bool _ownsAgents;
    private readonly ConsulErrors[] _failures;
    private readonly CancellationTokenSource _closing = new();
    private readonly ElectionRuntime _runtime;
    private readonly TimeSpan _lease;
    private int _current;

    /// <param name="options">Valid options.</param>
    /// <param name="key">The election's key, for error messages.</param>
    /// <param name="shared">Connections that other elections use too; null for connections of its own.</param>
    public ConsulClient(ConsulOptions options, string key, ElectionContext context, ConsulAgents? shared)
    {
        _agents = shared ?? context.Family.Share(() => new ConsulAgents(options, context.Runtime.Time));
        _ownsAgents = shared is null && !context.IsShortLived;
        _current = _agents.LastResponder;
        _failures = [.. _agents.All.Select(agent => new ConsulErrors($"{agent.Address}", key, options.KeyPrefix))];
        _runtime = context.Runtime;
        _lease = context.Options.LeaseDuration;
        Timeouts.Follow(_lease);
    }

    public AttemptTimeouts Timeouts => _agents.Timeouts;

    /// <summary>Creates the error messages about the agent that gets the next request.</summary>
    public ConsulErrors Errors => _failures[Volatile.Read(ref _current)];

    /// <param name="path">Path and query.</param>
    /// <param name="wait">How much longer than usual the response may take.</param>
    public Task<ConsulResponse> GetAsync(string path, TimeSpan wait, CancellationToken cancellationToken) =>
        RequestAsync(new Request(HttpMethod.Get, path, Wait: wait), cancellationToken);

    public Task<ConsulResponse> PutAsync(string path, CancellationToken cancellationToken) =>
        RequestAsync(new Request(HttpMethod.Put, path), cancellationToken);

    public Task<ConsulResponse> PutAsync<T>(string path, T body, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        RequestAsync(new Request(HttpMethod.Put, path, JsonSerializer.SerializeToUtf8Bytes(body, type)), cancellationToken);

    /// <summary>Runs a transaction, and returns the key after its last step; null if a step was refused.</summary>
    public async Task<KeyEntry?> TransactAsync(KeyStep[] steps, CancellationToken cancellationToken)
    {
        TransactionStep[] body = [.. steps.Select(step => new TransactionStep(step))];
        ConsulResponse response =
            await PutAsync("/v1/txn", body, ConsulMessages.Default.IReadOnlyListTransactionStep, cancellationToken);
        if (!response.IsFound) throw response.Errors.NotConsul("it does not know transactions");

        TransactionOutcome outcome = response.Read(ConsulMessages.Default.TransactionOutcome);
        if (response.Status == HttpStatusCode.OK)
        {
            return outcome.Results is [.., { KV: { } changed }]
                ? changed
                : throw response.Errors.NotConsul("the transaction has no result");
        }

        foreach (TransactionError refused in outcome.Errors ?? [])
        {
            if (response.Errors.OfStep(refused.What ?? "") is { } denied) throw denied;
        }

        return null;
    }

    public void Dispose()
    {
        _ = _runtime.CancelAsync(_closing);
        if (_ownsAgents) _agents.Dispose();
    }

    /// <summary>After a failure, it reads the credentials again. A refused request is repeated if they have changed.</summary>
    private async Task<ConsulResponse> RequestAsync(Request request, CancellationToken cancellationToken)
    {
        while (true)
        {
            int agentIndex = Volatile.Read(ref _current);
            ConsulAgent agent = _agents.All[agentIndex];
            int turn = agent.Addresses.Turn;
            try
            {
                ConsulResponse response = await SendAsync(request, agent, agentIndex, cancellationToken);
                _agents.LastResponder = agentIndex;
                return response;
            }
            catch (LeaderElectionException exception) when (!_closing.IsCancellationRequested)
            {
                if (exception.IsTransient) agent.Addresses.Skip(turn);
                if (exception.IsTransient) Interlocked.CompareExchange(ref _current, (agentIndex + 1) % _failures.Length, agentIndex);
                await _runtime.RunBlocking(_agents.Reload).WaitAsync(cancellationToken);
                if (exception.IsTransient || _agents.All[agentIndex] == agent) throw;
            }
        }
    }

    private async Task<ConsulResponse> SendAsync(Request request, ConsulAgent agent, int index, CancellationToken cancellationToken)
    {
        ConsulErrors failure = _failures[index];
        if (_closing.IsCancellationRequested) throw failure.Disposed();
        using HttpRequestMessage message = new(request.Method, agent.At(request.Path));
        if (request.Json is { } json)
            message.Content = new ByteArrayContent(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        TimeSpan timeout = request.IsRenewal ? Timeouts.ForRenewal(_lease, Timeouts.ForAttempt) : Timeouts.ForAttempt;
        TimeSpan within = request.Wait + timeout;
        long sent = _runtime.Time.GetTimestamp();
        using CancellationTokenSource late = new(within, _runtime.Time);
        using CancellationTokenSource any = CancellationTokenSource.CreateLinkedTokenSource(late.Token, _closing.Token, cancellationToken);
        try
        {
            using HttpResponseMessage response = await agent.SendAsync(message, any.Token);
            byte[] responseBody = await response.Content.ReadAsByteArrayAsync(any.Token);
            Timeouts.Responded(request.Wait == TimeSpan.Zero ? _runtime.Time.GetElapsedTime(sent) : null);
            return response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound or HttpStatusCode.Conflict
                ? new ConsulResponse(response.StatusCode, Index(response), responseBody, failure)
                : throw failure.Refused(response.StatusCode, System.Text.Encoding.UTF8.GetString(responseBody));
        }
        catch (Exception exception) when (Reason.IsHttpFailure(exception))
        {
            throw failure.Of(exception);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (late.IsCancellationRequested) Timeouts.TimedOut(index, timeout);
            throw _closing.IsCancellationRequested ? failure.Disposed() : failure.NoResponse(within);
        }
    }

    private static ulong? Index(HttpResponseMessage response) =>
        response.Headers.TryGetValues("X-Consul-Index", out IEnumerable<string>? values)
            && ulong.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out ulong index)
            ? index
            : null;

    private sealed record Request(HttpMethod Method, string Path, byte[]? Json = null, TimeSpan Wait = default)
    {
        public bool IsRenewal => Path.StartsWith(ConsulSessions.RenewalPath, StringComparison.Ordinal);
    }
}
