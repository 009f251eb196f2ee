using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Tenure.Platforms.Tests;

/// <summary>No test runs on macOS, so this one reads the declarations in the assemblies of the command.</summary>
public sealed class VariadicCallTests
{
    /// <summary>The variadic functions that macOS has, with the number of their fixed parameters.</summary>
    private static readonly Dictionary<string, int> FixedParameters = new()
    {
        ["open"] = 2,
        ["openat"] = 3,
        ["fcntl"] = 2,
        ["ioctl"] = 2,
        ["syscall"] = 1,
    };

    /// <summary>Apple Silicon passes eight parameters in registers, and reads variadic ones from the stack.</summary>
    [Fact]
    public void A_variadic_argument_is_declared_where_Apple_Silicon_reads_it()
    {
        const int FirstOnStack = 9;

        (string Name, int Parameters)[] calls =
        [
            .. Directory.EnumerateFiles(Path.GetDirectoryName(Machine.Tenure)!, "?enure*.dll")
                .SelectMany(Imports).Where(import => FixedParameters.ContainsKey(import.Name)),
        ];

        calls.ShouldContain(call => call.Name == "fcntl" && call.Parameters > 2);
        calls.Where(call => call.Parameters != FixedParameters[call.Name] && call.Parameters != FirstOnStack).ShouldBeEmpty();
    }

    private static IEnumerable<(string Name, int Parameters)> Imports(string assembly)
    {
        using PEReader file = new(File.OpenRead(assembly));
        MetadataReader metadata = file.GetMetadataReader();
        foreach (MethodDefinition method in metadata.MethodDefinitions.Select(metadata.GetMethodDefinition))
        {
            if (method.GetImport().Name.IsNil) continue;
            BlobReader signature = metadata.GetBlobReader(method.Signature);
            signature.ReadSignatureHeader();
            yield return (metadata.GetString(method.GetImport().Name), signature.ReadCompressedInteger());
        }
    }
}
