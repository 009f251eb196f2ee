using System.Text.Json;

namespace Tenure.Drills.Tests;

/// <summary>One process of the service. It appends to its log file, so a restarted replica continues it.</summary>
internal sealed class Replica : IAsyncDisposable
{
    private readonly PortLease _port = PortLease.Take();
    private readonly ChildProcess _process;
    private readonly HttpClient _http;
    private readonly string _logFile;

    public Replica(string id, ReplicaSettings settings, TempFolder logs)
    {
        Id = id;
        _logFile = logs[$"{id}.log"];
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(Url) };
        File.AppendAllText(_logFile, "");
        string[] command =
        [
            "dotnet", typeof(Replica).Assembly.Location, $"--urls={Url}", $"--Id={id}", $"--IsGateway={settings.IsGateway}",
            $"--Database={settings.Database}", $"--Elections={settings.Elections}", $"--Redis={settings.Redis}",
            $"--CheckClock={settings.ChecksClock}",
        ];
        _process = ChildProcess.Start("sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", _logFile, .. command], settings.Clock?.Variables);
    }

    public string Id { get; }

    public string Url => $"http://127.0.0.1:{_port.Number}";

    public bool IsRunning => !_process.HasExited;

    public string Log => File.ReadAllText(_logFile);

    /// <summary>Waits until the replica responds.</summary>
    public Task<ReplicaHealth> HealthAsync() => Eventually.HasAsync($"{Id} responds", cancellationToken =>
        IsRunning
            ? _http.GetFromJsonAsync<ReplicaHealth>("/health", cancellationToken)
            : throw new InvalidOperationException($"{Id} has exited:\n{Log}"));

    /// <summary>Returns the id of the replica that has served the order; null if none has.</summary>
    public async Task<string?> OrderAsync(string tenant)
    {
        using HttpResponseMessage response = await _http.PostAsync($"/tenants/{tenant}/orders", content: null);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : null;
    }

    /// <summary>Reads from the dashboard's API, such as <c>job?name=cleanup</c>.</summary>
    public Task<JsonElement> GetAsync(string path) => _http.GetFromJsonAsync<JsonElement>($"/tenure/api/{path}");

    /// <summary>Performs an action of the dashboard, such as <c>jobs/pause</c>.</summary>
    /// <exception cref="HttpRequestException">The action was refused.</exception>
    public async Task PostAsync(string action, object body)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync($"/tenure/api/{action}", body);
        if (!response.IsSuccessStatusCode) throw new HttpRequestException(await response.Content.ReadAsStringAsync());
    }

    /// <summary>Stops it as a deployment does.</summary>
    public async Task StopAsync()
    {
        _process.Send(Signal.Terminate);
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _http.Dispose();
        _port.Dispose();
    }
}
