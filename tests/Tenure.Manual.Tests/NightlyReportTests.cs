namespace Tenure.Manual.Tests;

/// <summary>Runs the sample as the README says, only on another port and in another folder.</summary>
[Trait("Category", "All")]
public sealed class NightlyReportTests
{
    [Fact]
    public async Task The_sample_writes_reports_for_each_tenant_and_shows_them_on_the_page()
    {
        new ManualPage("README.md").Blocks("sh").ShouldContain("dotnet run --project samples/NightlyReport\n");
        using TempFolder folder = new();
        using PortLease port = PortLease.Take();
        string url = $"http://127.0.0.1:{port.Number}";

        await using ChildProcess worker = ChildProcess.Start(
            "dotnet", [SampleSuite.Built("NightlyReport"), "--environment=Development", "--urls", url], workingDirectory: folder.FullName);

        // The second report has counted the first, which the job itself has not saved.
        await worker.Output.WaitForAsync(line => line.Contains("Report 2 of acme", StringComparison.Ordinal), "the first tenant");
        await worker.Output.WaitForAsync(line => line.Contains("Report 2 of globex", StringComparison.Ordinal), "the second tenant");
        using HttpClient client = new();
        (await client.GetStringAsync($"{url}/tenure/api/job?name=report:acme")).ShouldContain("\"Succeeded\"");
    }
}
