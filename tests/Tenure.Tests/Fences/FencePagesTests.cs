using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Contract;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.Tests.Fences;

/// <summary>
/// Runs the examples on files in docs/fences/other.md. A fence of one's own, written as that page says, keeps the
/// contract.
/// </summary>
public sealed class FencePagesTests : FenceContract
{
    public const string Verb = "write-to-fenced-note";

    private static readonly ManualPage Page = new("docs/fences/other.md");

    private readonly TempFolder _folder = new();

    public static Task<int> RunAsync(string path, string scope) => FencedWriter.RunAsync(new Resource(new FencedNote(path, scope)));

    [Fact]
    public async Task The_host_writes_to_the_directory()
    {
        // The example's path is relative to the working directory of the process.
        if (Directory.Exists("reports")) Directory.Delete("reports", recursive: true);
        await FencedDirectory.ProvisionAsync("reports", "nightly-report", new() { OnlyThisMachine = true });
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);

        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddLeaderElection("nightly-report")
            .UseLocal()
            .WithFence<FencedDirectory>()
            .RunWhileLeader<Report>();

        builder.Services.Configure<LocalOptions>("nightly-report", local => local.Directory = _folder["elections"]);
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("the leader has appended", () => File.ReadAllText("reports/log") == "done\n");
        await host.StopAsync();
        File.ReadAllText("reports/result.csv").ShouldBe("day,total\n");
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task The_commands_write_to_the_directory()
    {
        (await Page.RunShellAsync(0, _folder.FullName)).ExitCode.ShouldBe(0);

        CommandOutput run = await Page.RunShellAsync(1, _folder.FullName);

        run.ExitCode.ShouldBe(0, run.ErrorText);
        File.ReadAllLines(_folder["reports/log"]).ShouldHaveSingleItem();
    }

    public override Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    protected override Task ProvisionAsync(string scope) => File.AppendAllTextAsync(_folder[scope], "");

    protected override Task<IFencedResource> OpenAsync(string scope) =>
        Task.FromResult<IFencedResource>(new Resource(new FencedNote(_folder[scope], scope)));

    protected override ProcessStartInfo Writer(string scope) =>
        new("dotnet", ["exec", typeof(FencePagesTests).Assembly.Location, Verb, _folder[scope], scope]);

    sealed class Report(FencedDirectory reports) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            await reports.WriteAsync("result.csv", "day,total\n"u8.ToArray(), leadership.Token, lost);
            await reports.AppendAsync("log", "done\n"u8.ToArray(), leadership.Token, lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    /// <summary>A file with the highest token in its first line, and then a text. An empty file is a new fence.</summary>
    sealed class FencedNote(string path, string election) : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => WriteAsync(null, token);

        public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) => (await ReadAsync()).Status;

        public async Task<(FenceStatus Status, string Text)> ReadAsync()
        {
            if (!File.Exists(path)) throw new FenceException(FenceProblem.NotProvisioned, $"Create the empty file '{path}'.");
            return (await File.ReadAllTextAsync(path)).Split('\n', 2) is [var highest, var text]
                ? (new FenceStatus(election, FencingToken.Parse(highest)), text)
                : (new FenceStatus(election, null), "");
        }

        public async Task WriteAsync(string? text, FencingToken token)
        {
            using FileStream exclusive = Lock();                  // nobody writes between the check and the rename
            (FenceStatus status, string present) = await ReadAsync();
            status.ThrowIfRefused(token);
            await File.WriteAllTextAsync($"{path}.next", $"{token}\n{text ?? present}");
            File.Move($"{path}.next", path, overwrite: true);     // the token and the text change in one step
        }

        private FileStream Lock()
        {
            try
            {
                return File.Open($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException exception)
            {
                throw new FenceException(FenceProblem.Busy, $"Another process is writing '{path}'.", exception);
            }
        }
    }

    private sealed class Resource(FencedNote note) : IFencedResource
    {
        public Task RaiseAsync(FencingToken token) => note.RaiseAsync(token);

        public Task WriteAsync(string text, FencingToken token) => note.WriteAsync(text, token);

        public async Task<string?> ReadAsync() => (await note.ReadAsync()).Text is { Length: > 0 } text ? text : null;

        public Task<FenceStatus> GetStatusAsync() => note.GetStatusAsync();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
