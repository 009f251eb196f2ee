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
            dotnet build worker
            """);

        using PortLease port = PortLease.Take();
        string url = $"http://127.0.0.1:{port.Number}";
        string[] arguments = ["bin/Debug/net11.0/worker.dll", "--environment=Development", $"--urls={url}"];
        await using ChildProcess worker = ChildProcess.Start("dotnet", arguments, user.Environment, user["work/worker"]);
        await worker.Output.WaitForAsync(line => line.Contains("Application started", StringComparison.Ordinal), "the start");
        await user.TypeAsync("work", $$"""curl --fail {{url}}/tenure/api/jobs/run --json '{"name":"report"}'""");
        await worker.Output.WaitForAsync(line => line.Contains("Reports so far: 1", StringComparison.Ordinal), "the report");
        await worker.Output.WaitForAsync(line => line.Contains("T02:30:00Z", StringComparison.Ordinal), "the next tick");
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("postgres", "options.UseNpgsql(")]
    [InlineData("etcd", "election.UseEtcd(")]
    [InlineData("zookeeper", "election.UseZooKeeper(")]
    [InlineData("consul", "election.UseConsul(")]
    [InlineData("kubernetes", "election.UseKubernetes()")]
    public async Task A_new_worker_compiles_for_another_backend(string backend, string call)
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await user.TypeAsync("work", $"""
            {Install}
            dotnet new tenure-worker --backend {backend} --output worker
            dotnet build worker
            """);

        (await File.ReadAllTextAsync(user["work/worker/Program.cs"])).ShouldContain(call);
    }
}
