namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>Uses the template as a new user does, with <c>dotnet new tenure-worker</c>.</summary>
[Trait("Category", "All")]
public sealed class TemplateTests
{
    private static readonly string Install = $"""
        dotnet nuget add source '{Package.Folder}' --name tenure
        dotnet new install Tenure.Templates
        """;

    [Fact]
    public async Task A_new_worker_plans_its_night_and_runs_on_request()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await user.TypeAsync("work", $"""
            {Install}
            dotnet new tenure-worker --output worker
            dotnet run --project worker -- provision
            """);

        await using ChildProcess worker = ChildProcess.Start(
            "dotnet", ["bin/Debug/net10.0/worker.dll"], user.Environment, user["work/worker"]);
        await worker.Output.WaitForAsync(line => line.Contains("Job set 'jobs'", StringComparison.Ordinal), "the start");
        await user.TypeAsync("work/worker", "dotnet bin/Debug/net10.0/worker.dll now");
        await worker.Output.WaitForAsync(line => line.Contains("Reports so far: 1", StringComparison.Ordinal), "the report");
        await worker.Output.WaitForAsync(line => line.Contains("T02:30:00Z", StringComparison.Ordinal), "the next tick");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_new_worker_compiles_for_another_backend()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await user.TypeAsync("work", $"""
            {Install}
            dotnet new tenure-worker --backend postgres --output worker
            dotnet build worker
            """);
    }
}
