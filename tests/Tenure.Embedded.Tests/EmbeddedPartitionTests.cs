using Tenure.Contract;

namespace Tenure.Embedded.Tests;

[Trait("Category", "All")]
public sealed class EmbeddedPartitionTests(SharedStore shared) : PartitionContract, IClassFixture<SharedStore>
{
    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(shared.Coordinator);
}
