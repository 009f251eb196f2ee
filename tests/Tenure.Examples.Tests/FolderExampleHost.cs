namespace Tenure.Examples.Tests;

/// <summary>Some examples use the working directory and the default one for elections. Their tests change both, and run alone.</summary>
[Collection(nameof(FolderExampleHost))]
public abstract class FolderExampleHost : ExampleHost
{
    private const string StateHome = "XDG_STATE_HOME";

    private readonly string _workingDirectory = Environment.CurrentDirectory;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable(StateHome);

    protected FolderExampleHost()
    {
        Environment.CurrentDirectory = Folder.FullName;
        Environment.SetEnvironmentVariable(StateHome, Folder.FullName);
    }

    public override async Task DisposeAsync()
    {
        Environment.CurrentDirectory = _workingDirectory;
        Environment.SetEnvironmentVariable(StateHome, _stateHome);
        await base.DisposeAsync();
    }

    [CollectionDefinition(nameof(FolderExampleHost), DisableParallelization = true)]
    public sealed class Definition;
}
