using Tenure.Contract;

namespace Tenure.Tests.Local;

/// <summary>The contract of elections, kept by a directory.</summary>
public sealed class LocalElectionTests : PreferenceContract, IDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);

    protected override int Losses => TestRun.Choose(30, base.Losses);

    public void Dispose() => _folder.Dispose();

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(new LocalCoordinator(_folder.FullName));
}
