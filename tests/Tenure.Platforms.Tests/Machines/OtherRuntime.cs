using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Platforms.Tests;

/// <summary>A system with the .NET runtime for another runtime identifier, as <c>tools/servers/get-platforms.sh</c> unpacks it.</summary>
public abstract class OtherRuntime(string runtime) : Machine
{
    /// <summary>The SDK replaces this text in a launcher with the path of the program's assembly.</summary>
    private static readonly byte[] Placeholder = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData("foobar"u8)));

    private readonly string _folder = Path.Combine(SourceTree.Root, "artifacts", "platforms", runtime);

    /// <summary>The installation of .NET.</summary>
    protected string Dotnet => Path.Combine(Installation, "dotnet");

    /// <summary>The files of the operating system.</summary>
    protected string Root => Path.Combine(Installation, "root");

    private string Installation
    {
        get
        {
            Installed.Require(
                RuntimeInformation.OSArchitecture == Architecture.X64 && Directory.Exists(_folder),
                $"The runtime for {runtime} is not unpacked; on Debian for x64, tools/servers/get-platforms.sh artifacts unpacks it.");
            return _folder;
        }
    }

    public override string[] CommandOf(string assembly)
    {
        string launcher = Path.GetFileNameWithoutExtension(assembly) + ".exe";
        if (!File.Exists(Data[launcher])) WriteLauncher(Data[launcher], Path.GetRelativePath(Data.FullName, assembly));
        return [PathOf(launcher)];
    }

    private void WriteLauncher(string file, string assembly)
    {
        byte[] code = File.ReadAllBytes(Path.Combine(Installation, "apphost"));
        Encoding.UTF8.GetBytes(assembly.PadRight(Placeholder.Length, '\0') + '\0').CopyTo(code, code.AsSpan().IndexOf(Placeholder));
        File.WriteAllBytes(file, code);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
