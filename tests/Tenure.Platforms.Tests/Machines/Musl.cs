namespace Tenure.Platforms.Tests;

/// <summary>The runtime and the C library of Alpine Linux. OpenSSL and the C++ library are Debian's.</summary>
public sealed class Musl() : OtherRuntime("linux-musl-x64")
{
    protected override Task<string[]> PrepareAsync(string[] variables)
    {
        Installed.FileOf("musl", "/lib/ld-musl-x86_64.so.1");
        // OpenSSL needs the adapter, and does not name it. For a program of glibc, the name is that of its own loader.
        return Task.FromResult<string[]>(
            ["env", $"DOTNET_ROOT_X64={Dotnet}", $"LD_LIBRARY_PATH={Root}", "LD_PRELOAD=ld-linux-x86-64.so.2", .. variables]);
    }
}
