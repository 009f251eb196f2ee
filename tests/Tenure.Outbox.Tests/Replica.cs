namespace Tenure.Outbox.Tests;

/// <summary>One process of samples/OutboxService. Its name is its candidate id.</summary>
internal sealed class Replica(string name, PostgresServer server, NatsServer broker, string passwordFile) : IAsyncDisposable
{
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public string Name { get; } = name;

    public ChildProcess Process { get; } = ChildProcess.Start(
        "dotnet",
        [
            SampleSuite.Built("OutboxService"), "--urls=http://127.0.0.1:0", $"--PasswordFile={passwordFile}",
            $"--ConnectionStrings:Shop=Host=127.0.0.1;Port={server.Port};Database=postgres;Username={PostgresServer.Guarded}",
            $"--ConnectionStrings:Nats={broker.Url}",
            $"--Election:CandidateId={name}", "--Election:LeaseDuration=00:00:03", "--Election:RetryDelay=00:00:00.5",
            "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:TimestampFormat=HH:mm:ss.f ",
        ],
        workingDirectory: Path.Combine(SourceTree.Root, "samples", "OutboxService"));

    /// <summary>Places an order, which has to succeed at the first attempt.</summary>
    public async Task OrderAsync()
    {
        using HttpResponseMessage response = await _client.PostAsync($"{await AddressAsync()}/orders?product={Name}", content: null);
        response.IsSuccessStatusCode.ShouldBeTrue($"{Name} refused an order:\n{Process.Output}");
    }

    /// <summary>Waits for a health status. Meanwhile the replica has to answer each request, and never as unhealthy.</summary>
    public Task WaitForHealthAsync(string status) => Eventually.IsTrueAsync($"{Name} is {status}", async token =>
    {
        Process.HasExited.ShouldBeFalse($"{Name} has stopped:\n{Process.Output}\n{Process.Errors}");
        using HttpResponseMessage response = await _client.GetAsync($"{await AddressAsync()}/health", token);
        response.IsSuccessStatusCode.ShouldBeTrue($"{Name} is unhealthy:\n{Process.Output}");
        return await response.Content.ReadAsStringAsync(token) == status;
    });

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return Process.DisposeAsync();
    }

    private async Task<string> AddressAsync()
    {
        const string Listening = "Now listening on: ";
        string line = await Process.Output.WaitForAsync(line => line.Contains(Listening, StringComparison.Ordinal), $"{Name} listens");
        return line.Split(Listening)[1];
    }
}
