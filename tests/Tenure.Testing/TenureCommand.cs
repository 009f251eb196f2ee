namespace Tenure.Testing;

/// <summary>
/// The command <c>tenure</c> of this build. If <c>./test all</c> names a file of native code in TENURE_NATIVE, the tests
/// use that file. Otherwise they use the assembly.
/// </summary>
public static class TenureCommand
{
    /// <summary>
    /// The command's file. All projects are built side by side (artifacts/bin/PROJECT/CONFIGURATION), so the test finds
    /// the assembly of its own configuration from its own folder.
    /// </summary>
    public static string File { get; } = Environment.GetEnvironmentVariable("TENURE_NATIVE") ?? FindAssembly();

    /// <summary>The program that runs the file.</summary>
    public static string Program { get; } = ProgramOf(File);

    /// <summary>
    /// Returns the program that runs a file. Native code needs none, but with <c>env</c> the tests can pass the same
    /// arguments as for an assembly.
    /// </summary>
    public static string ProgramOf(string file) => Path.GetExtension(file) == ".dll" ? "dotnet" : "env";

    /// <summary>Runs it to its end.</summary>
    public static Task<CommandOutput> RunAsync(params string[] arguments) =>
        Command.RunAsync(Program, [File, .. arguments]);

    /// <summary>Starts it.</summary>
    public static ChildProcess Start(params string[] arguments) => ChildProcess.Start(Program, [File, .. arguments]);

    /// <summary>Writes a script <c>tenure</c> that runs it into a folder, and returns a PATH that begins with this folder.</summary>
    public static string PathWithScriptIn(string folder)
    {
        string script = Path.Combine(folder, "tenure");
        System.IO.File.WriteAllText(script, $"#!/bin/sh\nexec {Program} '{File}' \"$@\"\n");
        if (!OperatingSystem.IsWindows()) System.IO.File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return $"{folder}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    private static string FindAssembly()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        string[] files =
        [
            Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "Tenure.Cli", configuration, "tenure.dll")),
            // The hunt for a mutant runs a copy of the tests' folder, which may or may not contain the command.
            Path.Combine(AppContext.BaseDirectory, "tenure.dll"),
            Path.Combine(SourceTree.Root, "artifacts", "bin", "Tenure.Cli", "release", "tenure.dll"),
        ];
        return files.FirstOrDefault(System.IO.File.Exists, files[0]);
    }
}
