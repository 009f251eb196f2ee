using Tenure.Contract;

namespace Tenure.Embedded.Tests;

[Trait("Category", "All")]
public sealed class EmbeddedScheduleTests(SharedStore shared) : ScheduleContract, IClassFixture<SharedStore>
{
    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(shared.Coordinator);
}
