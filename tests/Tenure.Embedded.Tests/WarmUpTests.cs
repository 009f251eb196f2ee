namespace Tenure.Embedded.Tests;

[Trait("Category", "All")]
public sealed class WarmUpTests
{
    /// <summary>In production nobody hears where it fails, so somebody must hear it here.</summary>
    [Fact]
    public async Task The_warm_up_between_two_members_completes() =>
        await ClusterWarmUp.RunAsync(usesTls: true).WaitAsync(Eventually.Deadline);
}
