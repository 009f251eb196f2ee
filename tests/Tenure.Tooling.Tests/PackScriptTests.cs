namespace Tenure.Tooling.Tests;

/// <summary><c>./pack</c> on stand-ins for several machines.</summary>
public sealed class PackScriptTests
{
    [Theory]
    [InlineData("Darwin", "arm64", "", "")]
    [InlineData("Darwin", "arm64", "clang", "osx-arm64")]
    [InlineData("Darwin", "x86_64", "clang aarch64-linux-gnu-gcc x86_64-linux-gnu-gcc", "osx-x64")]
    [InlineData("Linux", "aarch64", "gcc", "linux-arm64")]
    [InlineData("Linux", "x86_64", "clang aarch64-linux-gnu-gcc", "linux-x64 linux-arm64")]
    public async Task It_compiles_natively_for_the_runtimes_that_the_machine_can_link(
        string system, string machine, string compilers, string runtimes)
    {
        using ScriptTree tree = new(system, machine);
        foreach (string compiler in Words(compilers)) tree.Recorder($"bin/{compiler}");

        CommandOutput pack = await tree.RunAsync("pack");

        pack.ExitCode.ShouldBe(0, pack.ErrorText);
        pack.ErrorLines.ShouldAllBe(line => line.StartsWith("Building", StringComparison.Ordinal));
        tree.Calls.Select(Words).Where(call => call[3] == "--runtime").Select(call => call[4])
            .ShouldBe([.. Words(runtimes), "any"]);
        File.ReadAllLines(tree["artifacts/packages/SHA256SUMS"]).Select(line => Words(line)[1]).ShouldBe(
            ["./Tenure.0.1.0.nupkg", .. Words(runtimes).Select(runtime => $"./tenure-0.1.0-{runtime}.tar.gz")],
            ignoreOrder: true);
    }

    [Fact]
    public async Task The_libraries_need_no_command_and_are_not_packed_again_with_it()
    {
        using ScriptTree tree = new();
        tree.Recorder("bin/clang");

        (await tree.RunAsync("pack", "libraries")).ShouldSucceed();
        tree.Calls.Select(call => string.Join(' ', Words(call)[1..3]))
            .ShouldBe(["build src/Libraries.slnf", "pack src/Libraries.slnf"]);

        (await tree.RunAsync("pack", "--no-build")).ShouldSucceed();
        tree.Calls.Skip(2).Select(call => Words(call)[2]).ShouldBe(["src/Tenure.Cli", "src/Tenure.Cli", "src/Tenure.Cli"]);
    }

    [Fact]
    public async Task It_packs_again_only_after_an_assembly_was_compiled_again()
    {
        using ScriptTree tree = new();
        tree.Write("src/Tenure/Tenure.csproj", "");
        await tree.RunAsync("pack", "--no-build");
        await tree.RunAsync("pack", "--no-build");
        tree.Calls.Length.ShouldBe(3);

        string assembly = "artifacts/bin/Tenure/release/Tenure.dll";
        tree.Write(assembly, "");
        File.SetLastWriteTime(tree[assembly], DateTime.Now.AddMinutes(1));
        await tree.RunAsync("pack", "--no-build");

        tree.Calls.Length.ShouldBe(6);
    }

    [Fact]
    public async Task The_package_of_the_command_lists_musl_and_the_runtimes_of_other_machines()
    {
        using ScriptTree tree = new("Linux", "x86_64");
        tree.Recorder("bin/gcc");
        tree.Write("artifacts/packages/Tenure.Cli.osx-arm64.0.1.0.nupkg", "");
        tree.Write("artifacts/packages/Tenure.Cli.osx-x64.0.0.9.nupkg", "");

        (await tree.RunAsync("pack", "--no-build")).ShouldSucceed();

        tree.Calls[1].ShouldContain("RuntimeIdentifiers=\"linux-x64;linux-musl-x64;osx-arm64;any\"");
    }

    [Fact]
    public async Task It_packs_again_after_a_release_has_replaced_the_packages()
    {
        using ScriptTree tree = new();
        await tree.CommitAsync("git tag v1.2.3; git remote add origin https://example.org/tenure");
        await tree.RunAsync("pack", "--no-build");
        await tree.RunAsync("release");
        int before = tree.Calls.Length;

        await tree.RunAsync("pack", "--no-build");

        tree.Calls.Length.ShouldBe(before + 3);
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
