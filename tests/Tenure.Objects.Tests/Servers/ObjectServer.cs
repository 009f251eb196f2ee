namespace Tenure.Objects.Tests;

/// <summary>
/// A real server for objects, on loopback, with a port and a folder of its own. The first test starts it, and all tests
/// of its class or collection use it.
/// </summary>
public abstract class ObjectServer : IAsyncLifetime
{
    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private ChildProcess? _process;

    public int Port => _port.Number;

    /// <summary>A fixed short interval would overload the server in the test with a hundred elections.</summary>
    public static TimeSpan PollInterval(LeaderElectionOptions? options) =>
        TimeSpan.FromSeconds(options?.LeaseDuration.TotalSeconds > 10 ? 2 : 0.2);

    /// <summary>Returns the bucket through this server's port, or through the port of a relay to it.</summary>
    public abstract IBucket Connect(int port);

    /// <summary>
    /// Starts the server if no test has done so, and returns its bucket. Without the program, the test is skipped.
    /// </summary>
    public async Task<IBucket> BucketAsync()
    {
        IBucket bucket = Connect(Port);
        if (_process is not null) return bucket;
        await StartAsync();
        await bucket.CreateAsync();
        return bucket;
    }

    /// <summary>Ends the server, and starts it again on its data.</summary>
    public async Task RestartAsync()
    {
        await EndAsync(_process!);
        await _process!.DisposeAsync();
        await StartAsync();
    }

    public void Send(Signal signal) => _process!.Send(signal);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _folder.Dispose();
        _port.Dispose();
    }

    protected abstract ChildProcess Launch(int port, string folder);

    /// <summary>Ends the server as hard as it permits without a loss of data.</summary>
    protected abstract Task EndAsync(ChildProcess server);

    private async Task StartAsync()
    {
        _process = Launch(Port, _folder.FullName);
        using HttpClient client = new();
        await Eventually.IsTrueAsync("the server answers", async cancellationToken =>
        {
            _process.HasExited.ShouldBeFalse($"{_process.Output}\n{_process.Errors}");
            using HttpResponseMessage answer = await client.GetAsync($"http://127.0.0.1:{Port}/", cancellationToken);
            return (int)answer.StatusCode < 500;
        });
    }
}
