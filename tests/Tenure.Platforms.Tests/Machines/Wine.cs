namespace Tenure.Platforms.Tests;

/// <summary>The runtime for Windows on Wine, which is a stand-in for Windows. It has no ICU and no Unix domain sockets.</summary>
public sealed class Wine() : OtherRuntime("win-x64")
{
    /// <summary>
    /// Wine's services inherit the output of its first program, so a pipe would never end. If the tests crash, the server
    /// ends by itself.
    /// </summary>
    private const string Boot = "{ wineserver --persistent=120; wine cmd /c exit; } >wine.log 2>&1 </dev/null || ! cat wine.log";

    private bool _isBooted;

    /// <summary>Wine turns it into Ctrl-C.</summary>
    public override Signal Stop => Signal.Interrupt;

    private string[] Variables =>
    [
        $"WINEPREFIX={Root}", "WINEDEBUG=-all", $"DOTNET_ROOT_X64={OnDriveZ(Dotnet)}",
        // A program that crashes must end, and not wait for a debugger.
        "WINEDLLOVERRIDES=winedbg.exe=",
        // The runtime crashes now and then on Wine 8 if it maps its code twice.
        "DOTNET_EnableWriteXorExecute=0",
    ];

    public override string PathOf(string name) => OnDriveZ(Data[name]);

    public override async Task DisposeAsync()
    {
        if (_isBooted) await Command.RunAsync("env", [.. Variables, "wineserver", "--kill"]);
        await base.DisposeAsync();
    }

    protected override async Task<string[]> PrepareAsync(string[] variables)
    {
        string wine = Installed.Program("wine", "wine");
        if (!_isBooted)
            (await Command.RunAsync("env", [.. Variables, "sh", "-c", Boot], workingDirectory: Data.FullName)).ShouldSucceed();
        _isBooted = true;
        return ["env", .. Variables, .. variables, wine];
    }

    private static string OnDriveZ(string path) => "Z:" + path.Replace('/', '\\');
}
