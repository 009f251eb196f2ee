namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>
/// A new user with an empty home directory. NuGet knows the package sources of this machine. The packages of
/// <c>./pack libraries</c> are built, but not installed.
/// </summary>
internal sealed class Newcomer : IDisposable
{
    private const string Sources = ".nuget/NuGet/NuGet.Config";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(TestRun.Choose(15, 40));

    private readonly TempFolder _home = new();

    /// <summary>The environment of the user's processes.</summary>
    public Dictionary<string, string> Environment { get; }

    private Newcomer()
    {
        string realHome = System.Environment.GetFolderPath(System.Environment.SpecialFolder.UserProfile);
        string machine = Path.Combine(realHome, Sources);
        Directory.CreateDirectory(Path.GetDirectoryName(_home[Sources])!);
        if (File.Exists(machine)) File.Copy(machine, _home[Sources]);
        Environment = new()
        {
            ["HOME"] = _home.FullName,
            ["DOTNET_CLI_HOME"] = _home.FullName,
            ["NUGET_PACKAGES"] = _home["packages"],
            ["NUGET_FALLBACK_PACKAGES"] = LinkThirdPartyPackages(
                System.Environment.GetEnvironmentVariable("NUGET_PACKAGES")
                ?? Path.Combine(realHome, ".nuget/packages")),
            ["PATH"] = $"{_home[".dotnet/tools"]}:{System.Environment.GetEnvironmentVariable("PATH")}",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            // The compiler server of the tests' own build is reused. MSBuild's processes must end with the test.
            ["UseSharedCompilation"] = "true",
            ["MSBUILDDISABLENODEREUSE"] = "1",
            // The SDK's commands end too soon to gain from optimizing their code again, or from spinning.
            ["DOTNET_TC_CallCounting"] = "0",
            ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
        };
    }

    /// <summary>The path of a file or folder in the home directory.</summary>
    public string this[string name] => _home[name];

    /// <summary>Builds the packages of the libraries, and then creates the user.</summary>
    public static async Task<Newcomer> ArriveAsync()
    {
        await Package.BuildLibrariesAsync();
        return new Newcomer();
    }

    public void Dispose() => _home.Dispose();

    /// <summary>
    /// Runs a script in a folder of the home directory. If the folder does not exist, this method creates it.
    /// </summary>
    public async Task TypeAsync(string folder, string script)
    {
        Directory.CreateDirectory(_home[folder]);
        CommandOutput output = await Command.RunAsync("sh", ["-eu"], script, Environment, _home[folder], WaitTimeout);
        output.ShouldSucceed(script);
    }

    /// <summary>
    /// Returns a folder from which NuGet reads the packages that this machine already has. Tenure's own are left out,
    /// because an older build may have the same version.
    /// </summary>
    private string LinkThirdPartyPackages(string cache)
    {
        string links = Directory.CreateDirectory(_home["third-party"]).FullName;
        foreach (string package in Directory.Exists(cache) ? Directory.GetDirectories(cache) : [])
        {
            string id = Path.GetFileName(package);
            if (!id.StartsWith("tenure", StringComparison.OrdinalIgnoreCase))
                Directory.CreateSymbolicLink(Path.Combine(links, id), package);
        }

        return links;
    }
}
