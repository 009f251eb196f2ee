namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>A process of one of the <see cref="SdkServices"/>.</summary>
internal sealed class SdkReplica : IAsyncDisposable
{
    private readonly PortLease _web = PortLease.Take();
    private readonly PortLease _peer = PortLease.Take();
    private readonly TempFolder _data = new(inMemory: true);

    public SdkReplica(string project, Dictionary<string, string> settings)
    {
        Client = new() { BaseAddress = new Uri($"http://127.0.0.1:{_web.Number}") };
        settings["ASPNETCORE_URLS"] = Client.BaseAddress.ToString();
        // The templates serve their OpenAPI document only there.
        settings["DOTNET_ENVIRONMENT"] = "Development";
        settings["OTEL_METRIC_EXPORT_INTERVAL"] = "1000";
        settings["Peer"] = $"127.0.0.1:{_peer.Number}";
        settings["Data"] = _data.FullName;
        Process = ChildProcess.Start("dotnet", [$"bin/Debug/net11.0/{Path.GetFileName(project)}.dll"], settings, project);
    }

    public ChildProcess Process { get; }

    public HttpClient Client { get; }

    /// <summary>Waits for a line of the output that contains a text.</summary>
    public async Task<string> PrintsAsync(string text)
    {
        await Eventually.IsTrueAsync($"the service prints '{text}' or exits", () => Process.HasExited || Find() is not null);
        return Find().ShouldNotBeNull($"{Process.Output}\n{Process.Errors}");

        string? Find() => Process.Output.Lines.FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal));
    }

    /// <summary>Waits until the web server accepts requests.</summary>
    public Task ListensAsync() => PrintsAsync("Now listening on");

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        foreach (IDisposable part in new IDisposable[] { Client, _web, _peer, _data }) part.Dispose();
    }
}
