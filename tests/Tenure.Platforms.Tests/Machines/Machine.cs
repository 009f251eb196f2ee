namespace Tenure.Platforms.Tests;

/// <summary>A system on which the assemblies of this build run: the command, and the service of these tests.</summary>
public abstract class Machine : IAsyncLifetime
{
    public static string Service { get; } = typeof(Machine).Assembly.Location;

    /// <summary>The command's assembly, also if the other tests of the run start native code.</summary>
    public static string Tenure { get; } = Path.GetFullPath(
        Path.Combine(AppContext.BaseDirectory, "..", "..", "Tenure.Cli", new DirectoryInfo(AppContext.BaseDirectory).Name, "tenure.dll"));

    /// <summary>The files of the tests. <see cref="PathOf"/> says where a program finds them.</summary>
    public TempFolder Data { get; } = new();

    /// <summary>The signal with which a user of this system stops a program.</summary>
    public virtual Signal Stop => Signal.Terminate;

    /// <summary>The words that start an assembly for a program that already runs on this system.</summary>
    public abstract string[] CommandOf(string assembly);

    public virtual string PathOf(string name) => Data[name];

    /// <summary>Skips the test if this system is not installed.</summary>
    /// <param name="assembly"><see cref="Service"/> or <see cref="Tenure"/>.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="variables">Further variables of its environment, as NAME=VALUE.</param>
    public async Task<ChildProcess> StartAsync(string assembly, string[] arguments, params string[] variables)
    {
        string[] words = [.. await PrepareAsync(variables), .. CommandOf(assembly), .. arguments];
        return ChildProcess.Start(words[0], words[1..], workingDirectory: Data.FullName);
    }

    /// <summary>Runs a program to its end, with an empty standard input.</summary>
    public async Task<CommandOutput> RunAsync(string assembly, string[] arguments, params string[] variables)
    {
        await using ChildProcess process = await StartAsync(assembly, arguments, variables);
        await process.WriteToEndAsync("");
        return new(await process.WaitForExitAsync(), process.Output.Lines, process.Errors.Lines);
    }

    public virtual void Send(ChildProcess process, Signal signal) => process.Send(signal);

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        Data.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>Returns the words that precede a program's own, so that it runs on this system with these variables.</summary>
    protected abstract Task<string[]> PrepareAsync(string[] variables);
}
