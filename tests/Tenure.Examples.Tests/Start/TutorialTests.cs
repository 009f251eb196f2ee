using System.Net.Http.Json;

namespace Tenure.Examples.Tests;

/// <summary>Runs this assembly as the tutorial's program, whose report takes ten seconds.</summary>
[Trait("Category", "All")]
public sealed class TutorialTests
{
    [Fact]
    public async Task The_page_starts_the_job_and_it_writes_a_report()
    {
        using TempFolder folder = new(inMemory: true);
        using PortLease port = PortLease.Take();
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{port.Number}") };
        await using ChildProcess program = ChildProcess.Start(
            "dotnet",
            [typeof(Program).Assembly.Location, $"--urls={client.BaseAddress}", "--environment=Development"],
            workingDirectory: folder.FullName);

        await ShowsAsync("/tenure/api/job?name=report", "30 2 * * *");
        using HttpResponseMessage response = await client.PostAsJsonAsync("/tenure/api/jobs/run", new { name = "report" });

        response.EnsureSuccessStatusCode();
        await ShowsAsync("/reports", $"\"process\":{program.Id}");
        await ShowsAsync("/health", "Healthy");

        Task ShowsAsync(string path, string text) => Eventually.IsTrueAsync($"{path} shows {text}", async token =>
        {
            program.HasExited.ShouldBeFalse($"{program.Errors}");
            return (await client.GetStringAsync(path, token)).Contains(text, StringComparison.Ordinal);
        });
    }
}
