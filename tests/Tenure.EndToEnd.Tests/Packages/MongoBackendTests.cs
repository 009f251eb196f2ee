namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>A new user adds a store with the packages and the manual alone.</summary>
[Trait("Category", "All")]
public sealed class MongoBackendTests
{
    private const string Sample = "samples/MongoBackend";

    /// <summary>
    /// <c>./test all</c> tests the whole adapter and the program. The rules of elections and fences are the same on every
    /// record, so it leaves them to the long run.
    /// </summary>
    private const string UsualTests = "MongoRecordTests|ProgramTests";

    private static readonly ManualPage Page = new("docs/backends/custom.md");

    [Fact]
    public void The_page_shows_the_code_of_the_sample() => Page.ShouldHaveItsCodeIn(
        $"{Sample}/MongoRecord.cs",
        $"{Sample}/Program.cs",
        $"{Sample}/Tests/MongoRecordTests.cs");

    [Fact]
    public void The_adapter_has_at_most_forty_lines() =>
        File.ReadAllLines(Path.Combine(SourceTree.Root, Sample, "MongoRecord.cs")).Length.ShouldBeLessThanOrEqualTo(40);

    [SkippableFact]
    public async Task A_copy_of_the_sample_passes_the_contracts_on_a_replica_set()
    {
        string mongod = Installed.Unpacked("mongod", "get-mongodb.sh");
        using Newcomer user = await Newcomer.ArriveAsync();

        await user.TypeAsync("mongo", $"""
            cp -R '{Path.Combine(SourceTree.Root, Sample)}/.' .
            rm -rf bin obj Tests/bin Tests/obj
            dotnet nuget add source '{Package.Folder}' --name tenure
            dotnet build Tests -maxCpuCount:1
            """);

        using TempFolder data = new(inMemory: true);
        user.Environment["MONGO_DATA"] = data.FullName;
        user.Environment["PATH"] = $"{Path.GetDirectoryName(mongod)}:{user.Environment["PATH"]}";
        if (!TestRun.IsLong) user.Environment["MONGO_MEMBERS"] = "1";
        string tests = TestRun.Choose(
            $"Tests/bin/Debug/net11.0/MongoBackend.Tests.dll --filter '{UsualTests}'", "Tests --no-build");

        // Without the setting, `dotnet test` would also succeed if it found no test.
        await user.TypeAsync("mongo", $"dotnet test {tests} -- RunConfiguration.TreatNoTestsAsError=true");
    }
}
