using System.Diagnostics;

namespace Tenure.Testing;

/// <summary>
/// A sample whose leader stalls until another one leads, and then writes. Its fence has to refuse that write.
/// </summary>
public abstract class PausedSampleSuite : IDisposable
{
    /// <summary>Longer than any test. The test ends the pause when the next leader has written.</summary>
    private const string Pause = "600";

    private readonly List<ChildProcess> _started = [];

    protected TempFolder Folder { get; } = new();

    /// <summary>The sample's folder and project.</summary>
    protected abstract string Sample { get; }

    /// <summary>Whether the sample has a command that creates its fence.</summary>
    protected virtual bool NeedsProvisioning => true;

    [SkippableFact]
    public async Task A_leader_that_was_paused_is_refused()
    {
        string[] place = await ArgumentsAsync();
        if (NeedsProvisioning) (await Start(["provision", .. place]).WaitForExitAsync()).ShouldBe(0);
        await PrepareAsync();
        ChildProcess paused = Start(["--pause", Pause, .. place]);
        await paused.Output.WaitForAsync(IsWritten, "the first leader writes");

        ChildProcess next = Start(place);

        await next.Output.WaitForAsync(IsWritten, "the next leader writes");
        using (Process sleep = Process.GetProcessById(await ChildOfAsync(await ChildOfAsync(paused.Id)))) sleep.Kill();
        await ShouldBeRefusedAsync(paused);
    }

    /// <summary>Waits for the late write of the worker that has just continued.</summary>
    protected virtual Task ShouldBeRefusedAsync(ChildProcess paused) =>
        paused.Output.WaitForAsync(line => line.Contains("the fence refused a write", StringComparison.Ordinal), "the refusal");

    /// <summary>Starts what the workers need after the fence was created.</summary>
    protected virtual Task PrepareAsync() => Task.CompletedTask;

    /// <summary>The arguments that say where everything is; skips the test where something is not installed.</summary>
    protected abstract Task<string[]> ArgumentsAsync();

    protected ChildProcess Start(string[] arguments)
    {
        ChildProcess process = ChildProcess.Start("dotnet", [SampleSuite.Built(Sample), .. arguments], workingDirectory: Folder.FullName);
        _started.Add(process);
        return process;
    }

    public virtual void Dispose()
    {
        foreach (ChildProcess process in _started) process.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private static async Task<int> ChildOfAsync(int parent) =>
        int.Parse((await Command.RunAsync(Installed.Program("pgrep", "procps"), ["--parent", $"{parent}"])).Text);

    private static bool IsWritten(string line) => line.Contains(" is written", StringComparison.Ordinal);
}
