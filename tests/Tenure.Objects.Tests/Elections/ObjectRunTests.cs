namespace Tenure.Objects.Tests;

[Collection(nameof(Azurite))]
public sealed class AzureBlobsRunTests(Azurite server) : ObjectRunTests(server, "azure-blobs", "container")
{
    protected override string[] Place =>
        ["--connection", AzureContainer.ConnectionString(Port), "--container", "tests"];

    protected override IBucket BucketOfPage => new AzureContainer(Port, "elections");
}

[Collection(nameof(Minio))]
public sealed class S3RunTests(Minio server) : ObjectRunTests(server, "s3", "bucket")
{
    protected override string[] Place =>
        ["--backend", "s3", "--endpoints", $"http://127.0.0.1:{Port}", "--bucket", S3Bucket.Bucket];

    protected override IBucket BucketOfPage => new S3Bucket(Port, "shop-elections");
}

/// <param name="server">The server with the objects.</param>
/// <param name="backend">The store's name in the command.</param>
/// <param name="term">The store's word for a bucket.</param>
public abstract class ObjectRunTests(ObjectServer server, string backend, string term) : RunSuite
{
    protected int Port => server.Port;

    protected abstract string[] Place { get; }

    protected abstract IBucket BucketOfPage { get; }

    [SkippableFact]
    public async Task The_command_of_the_page_uses_the_object_of_the_library()
    {
        await server.BucketAsync();
        await BucketOfPage.CreateAsync();
        using TempFolder folder = new();
        ManualPage page = new("docs/reference/backends.md");
        int block = page.Blocks("sh").Index().Single(each => each.Item.Contains($"--backend {backend} ", StringComparison.Ordinal)).Index;

        CommandOutput run = await page.RunShellAsync(block, folder.FullName, ObjectCommandTests.Variables(Port));

        (run.ExitCode, run.Text).ShouldBe((0, "leading"), run.ErrorText);
        (await BucketOfPage.ListAsync("")).ShouldBe(["tenure/report"]);
    }

    [SkippableFact]
    public async Task A_missing_container_or_bucket_is_one_line()
    {
        await server.BucketAsync();

        CommandOutput run = await ObjectCommandTests.RunAsync($"--{term} missing --key-prefix a/", Port);

        run.ErrorLines[^1].ShouldContain($"'missing/a/work': The specified {term} does not exist");
        (run.ExitCode, run.Text).ShouldBe((1, ""));
    }

    protected override async Task<string[]> PlaceAsync()
    {
        await server.BucketAsync();
        return Place;
    }
}

/// <summary>The command line's settings for both stores.</summary>
public sealed class ObjectCommandTests
{
    [Theory]
    [InlineData("--backend azure-blobs", "set --container")]
    [InlineData("--container a?sig=secret", "--container: a name has only")]
    [InlineData("--container tests --connection AccountName=a;AccountKey=secret!", "connection string is not valid")]
    [InlineData("--container tests --key-prefix a", "--key-prefix: The prefix must be")]
    [InlineData("--backend s3", "set --bucket")]
    [InlineData("--bucket s3://tests", "--bucket: it must be a bucket's name")]
    [InlineData("--backend s3 --bucket tests --endpoints http://a:secret@127.0.0.1:1", "without a user or query")]
    public async Task Bad_input_is_one_line_without_a_secret(string options, string message)
    {
        using PortLease closed = PortLease.Take();

        CommandOutput run = await RunAsync(options, closed.Number);

        run.ErrorLines.ShouldHaveSingleItem().ShouldContain(message);
        run.ErrorText.ShouldNotContain("secret");
        run.ExitCode.ShouldBe(2);
    }

    internal static Dictionary<string, string> Variables(int port) => new()
    {
        ["AZURE_STORAGE_CONNECTION_STRING"] = AzureContainer.ConnectionString(port),
        ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{port}",
    };

    internal static Task<CommandOutput> RunAsync(string options, int port) => Command.RunAsync(
        TenureCommand.Program,
        [TenureCommand.File, "run", "work", .. options.Split(' '), "--", "echo", "ran"],
        environment: Variables(port));
}
