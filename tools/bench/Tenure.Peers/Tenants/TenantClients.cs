using System.Collections.Concurrent;

namespace Tenure.Peers.Tenants;

/// <summary>Clients that send POST requests for random tenants to a gateway, until they are disposed of. None retries.</summary>
internal sealed class TenantClients : IAsyncDisposable
{
    private const int Clients = 64;
    private const int MaxPauseMilliseconds = 20;

    private readonly ConcurrentDictionary<string, int> _failures = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Task _sending;
    private volatile bool _isOver;
    private int _completed;

    public TenantClients(int port, int tenants)
    {
        _http.BaseAddress = new Uri($"http://127.0.0.1:{port}");
        _sending = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => SendAsync(tenants)));
    }

    public int Completed => Volatile.Read(ref _completed);

    /// <summary>The number of failed requests for each status code or error.</summary>
    public string Failures =>
        _failures.IsEmpty ? "0" : string.Join(", ", _failures.Select(failure => $"{failure.Value} x {failure.Key}"));

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await _sending;
        _http.Dispose();
    }

    private async Task SendAsync(int tenants)
    {
        while (!_isOver)
        {
            await Task.Delay(Random.Shared.Next(MaxPauseMilliseconds));
            string? failure = await PostAsync(Random.Shared.Next(tenants));
            if (failure is not null) _failures.AddOrUpdate(failure, 1, (_, count) => count + 1);
            Interlocked.Increment(ref _completed);
        }
    }

    private async Task<string?> PostAsync(int tenant)
    {
        try
        {
            using HttpResponseMessage response = await _http.PostAsync($"/{tenant}", new StringContent("order"));
            return response.IsSuccessStatusCode ? null : $"{(int)response.StatusCode}";
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            return exception.GetType().Name;
        }
    }
}
