using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Microsoft.CodeAnalysis.CSharp;

namespace Tenure.Mutants.Compilation;

/// <summary>
/// Asks the build how it compiles a project. So a mutant is compiled with the same sources, references, resources,
/// generators and options as the product, and <c>InternalsVisibleTo</c> still works.
/// </summary>
internal static class CompilerCall
{
    private const string Item = "CscCommandLineArgs";

    private static readonly string Version = typeof(CompilerCall).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    /// <param name="project">The folder of the project, relative to the root.</param>
    public static CSharpCommandLineArguments Of(string project)
    {
        using JsonDocument answer = JsonDocument.Parse(AskBuild(SourceTree.DefinitionOf(project)));
        string[] arguments = [.. answer.RootElement.GetProperty("Items").GetProperty(Item).EnumerateArray()
            .Select(item => item.GetProperty("Identity").GetString()!)];
        return CSharpCommandLineParser.Default.Parse(arguments, SourceTree.PathOf(project), sdkDirectory: null);
    }

    private static string AskBuild(string definition)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, WorkingDirectory = SourceTree.Root };
        string[] arguments =
        [
            "msbuild", definition, "-nologo", "-nodeReuse:false", "-target:PrepareResources;Compile", $"-getItem:{Item}",
            "-property:Configuration=Release", "-property:DesignTimeBuild=true", "-property:BuildProjectReferences=false",
            "-property:SkipCompilerExecution=true", "-property:ProvideCommandLineArgs=true",
            // With another version than that of the last build, the next one would compile the project again.
            $"-property:InformationalVersion={Version}",
            // This output never exists. If it existed, the build would find the project up to date and return nothing.
            "-property:NonExistentFile=none",
        ];
        foreach (string argument in arguments) start.ArgumentList.Add(argument);
        using Process build = Process.Start(start)!;
        string answer = build.StandardOutput.ReadToEnd();
        build.WaitForExit();
        return build.ExitCode == 0
            ? answer
            : throw new BadInputException($"the build did not return how it compiles {definition}: {answer}");
    }
}
