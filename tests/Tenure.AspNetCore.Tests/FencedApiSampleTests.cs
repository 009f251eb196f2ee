namespace Tenure.AspNetCore.Tests;

[Trait("Category", "All")]
public sealed class FencedApiSampleTests : PausedSampleSuite
{
    private readonly PortLease _port = PortLease.Take();

    protected override string Sample => "FencedApi";

    private string Service => $"http://127.0.0.1:{_port.Number}";

    public override void Dispose()
    {
        base.Dispose();
        _port.Dispose();
    }

    protected override Task<string[]> ArgumentsAsync() =>
        Task.FromResult<string[]>(["--service", Service, "--directory", Folder["elections"]]);

    protected override Task PrepareAsync() =>
        Start(["serve", "--urls", Service]).Output
            .WaitForAsync(line => line.Contains("Now listening on", StringComparison.Ordinal), "the service listens");
}
