using System.Diagnostics;

namespace Tenure.Cli.Processes;

/// <summary>Starts this program again, for parts that need their own process.</summary>
internal static class OwnProgram
{
    public static ProcessStartInfo Start(params IEnumerable<string> arguments)
    {
        // With `dotnet tenure.dll`, the program is the assembly. Otherwise it is the executable itself.
        string executable = Environment.ProcessPath!;
        bool isHosted = Path.GetFileNameWithoutExtension(executable) == "dotnet";
        string[] assembly = isHosted ? [Path.Combine(AppContext.BaseDirectory, "tenure.dll")] : [];
        return new ProcessStartInfo(executable, [.. assembly, .. arguments]);
    }
}
