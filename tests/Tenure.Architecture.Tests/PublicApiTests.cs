namespace Tenure.Architecture.Tests;

/// <summary>
/// What others may build on, in Approved/ASSEMBLY.txt. A change is made on purpose: run these tests with
/// TENURE_APPROVE=1, which rewrites the files, and read the difference before you commit it.
/// </summary>
public sealed class PublicApiTests
{
    private static readonly bool IsRewriting = Environment.GetEnvironmentVariable("TENURE_APPROVE") == "1";

    [Theory]
    [InlineData("Tenure.AspNetCore")]
    [InlineData("Tenure.AzureBlobs")]
    [InlineData("Tenure.Cli.Common")]
    [InlineData("Tenure.Common")]
    [InlineData("Tenure.Consul")]
    [InlineData("Tenure.Contract")]
    [InlineData("Tenure.Elections")]
    [InlineData("Tenure.Embedded")]
    [InlineData("Tenure.EntityFrameworkCore")]
    [InlineData("Tenure.Etcd")]
    [InlineData("Tenure.Kubernetes")]
    [InlineData("Tenure.Lab")]
    [InlineData("Tenure.Node")]
    [InlineData("Tenure.Postgres")]
    [InlineData("Tenure.Protocols")]
    [InlineData("Tenure.Raft")]
    [InlineData("Tenure.Redis")]
    [InlineData("Tenure.S3")]
    [InlineData("Tenure.Server")]
    [InlineData("Tenure.Simulator")]
    [InlineData("Tenure.Store")]
    [InlineData("Tenure.Wire")]
    [InlineData("Tenure.ZooKeeper")]
    [InlineData("tenure")]
    public void The_public_api_is_the_approved_one(string assembly) =>
        ShouldBeApproved($"Approved/{assembly}.txt", PublicApi.Describe(Repository.Assembly(assembly)));

    /// <summary>Every kind of work passes these types around, so they attract flags that belong to one kind.</summary>
    /// <remarks>The file is not in Approved, because <see cref="UnusedCodeTests"/> takes the names there for public ones.</remarks>
    [Fact]
    public void The_internal_members_of_the_shared_types_are_the_approved_ones() => ShouldBeApproved(
        "ApprovedInternals.txt",
        PublicApi.DescribeInternals(
            Repository.Assembly("Tenure.Elections"),
            "Tenure.ElectionContext", "Tenure.FencingToken", "Tenure.Leadership", "Tenure.TokenOrigin"));

    private static void ShouldBeApproved(string file, string actual)
    {
        string approved = $"tests/Tenure.Architecture.Tests/{file}";
        string path = Path.Combine(Repository.Root, approved);
        if (IsRewriting)
            File.WriteAllText(path, actual);
        actual.ShouldBe(File.ReadAllText(path), $"{approved} differs. If you mean it, run with TENURE_APPROVE=1.");
    }
}
