namespace Tenure.Testing;

/// <summary>
/// A data directory that a test process initializes once. Initializing takes seconds, so each server gets a copy.
/// </summary>
/// <param name="initialize">Creates the files of a new server in the given folder.</param>
internal sealed class DataTemplate(Func<TempFolder, Task> initialize)
{
    private readonly Lazy<Task<TempFolder>> _initialized = new(async () =>
    {
        TempFolder folder = new(inMemory: true);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Dispose();
        await initialize(folder);
        return folder;
    });

    /// <summary>Keeps the owner and the permissions of each file, because the servers check them.</summary>
    public async Task CopyToAsync(TempFolder folder)
    {
        TempFolder template = await _initialized.Value;
        CommandOutput copy = await Command.RunAsync("cp", ["-a", template["."], folder.FullName]);
        copy.ExitCode.ShouldBe(0, copy.ErrorText);
    }
}
