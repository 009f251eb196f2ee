namespace Tenure.Manual.Tests;

[Trait("Category", "All")]
public sealed class NightlyReportTests
{
    [Fact]
    public async Task The_sample_writes_reports_for_each_tenant()
    {
        using TempFolder folder = new();

        await using ChildProcess worker = ChildProcess.Start(
            "dotnet", [SampleSuite.Built("NightlyReport")], workingDirectory: folder.FullName);

        // The second report has counted the first, which the job itself has not saved.
        await worker.Output.WaitForAsync(line => line.Contains("Report 2 of acme", StringComparison.Ordinal), "the first tenant");
        await worker.Output.WaitForAsync(line => line.Contains("Report 2 of globex", StringComparison.Ordinal), "the second tenant");
    }
}
