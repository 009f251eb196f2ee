namespace Tenure.Tests.Fences;

[Trait("Category", "All")]
public sealed class SingleWriterLogTests : PausedSampleSuite
{
    protected override string Sample => "SingleWriterLog";

    protected override Task<string[]> ArgumentsAsync() => Task.FromResult<string[]>(["--directory", Folder["elections"]]);
}
