using System.Text;

namespace Tenure.Mutants.Compilation;

/// <summary>
/// Says which of the mutants in an assembly is on. It is a string in the assembly's bytes, so it also holds in a process
/// that a test starts with another environment.
/// </summary>
internal static class MutantSwitch
{
    /// <summary>It is as long as the longest name of a file.</summary>
    private static readonly string Off = "no mutant is on".PadRight(255);

    public static string Source => $"static class PlantedMutant {{ public static readonly string Name = \"{Off}\".TrimEnd(); }}";

    public static string IsOn(string mutant) => $"global::PlantedMutant.Name == \"{mutant}\"";

    public static ProductAssembly TurnOn(ProductAssembly assembly, string mutant)
    {
        byte[] image = [.. assembly.Image];
        int place = image.AsSpan().IndexOf(Encoding.Unicode.GetBytes(Off));
        Encoding.Unicode.GetBytes(mutant.PadRight(Off.Length)).CopyTo(image, place);
        return assembly with { Image = image };
    }
}
