using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

/// <summary>
/// Resolves the types and members that Tenure's assemblies use. The runtime would miss one only when the code runs.
/// </summary>
internal static class References
{
    public static void PrintMissing()
    {
        string[] files = Directory.GetFiles(AppContext.BaseDirectory, "Tenure.*.dll");
        Console.WriteLine($"Missing in {files.Length} assemblies: [{string.Join(' ', files.SelectMany(Missing))}]");
    }

    private static List<string> Missing(string file)
    {
        using PEReader image = new(File.OpenRead(file));
        MetadataReader metadata = image.GetMetadataReader();
        Module module = Assembly.Load(Path.GetFileNameWithoutExtension(file)).ManifestModule;
        IEnumerable<EntityHandle> members = metadata.MemberReferences.Select(member => (EntityHandle)member);

        List<string> missing = [];
        foreach (EntityHandle reference in metadata.TypeReferences.Select(type => (EntityHandle)type).Concat(members))
        {
            try
            {
                module.ResolveMember(MetadataTokens.GetToken(reference));
            }
            catch (ArgumentException exception) when (exception.InnerException is BadImageFormatException)
            {
                // The reference names a type parameter of its caller, and cannot be resolved without that caller.
            }
            catch (Exception exception)
            {
                missing.Add($"{module.Name}: {exception.GetBaseException().Message.ReplaceLineEndings(" ")}");
            }
        }

        return missing;
    }
}
