namespace Tenure.Objects.Tests;

/// <summary>Azurite, Microsoft's own emulator of Azure Blob Storage.</summary>
public sealed class Azurite : ObjectServer
{
    public override IBucket Connect(int port) => new AzureContainer(port);

    protected override ChildProcess Launch(int port, string folder) => ChildProcess.Start(
        Installed.Unpacked("azurite-blob", "get-object-stores.sh"),
        [
            "--blobHost", "127.0.0.1", "--blobPort", $"{port}", "--location", folder,
            "--skipApiVersionCheck", "--disableTelemetry", "--silent",
        ],
        new Dictionary<string, string> { ["AZURITE_ACCOUNTS"] = $"{AzureContainer.Account}:{AzureContainer.Key}" });

    /// <summary>It writes its index every few seconds and at its end, so a crash would lose the last writes.</summary>
    protected override async Task EndAsync(ChildProcess server)
    {
        server.Send(Signal.Terminate);
        server.Send(Signal.Continue);
        await server.WaitForExitAsync();
    }
}
