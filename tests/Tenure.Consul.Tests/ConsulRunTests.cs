namespace Tenure.Consul.Tests;

/// <summary>After a crash Consul's lock-delay of at least 15 seconds has to pass too.</summary>
public sealed class ConsulRunTests(SharedConsul shared) : MixedVersionSuite, IClassFixture<SharedConsul>
{
    protected override async Task<string[]> PlaceAsync() => ["--backend", "consul", "--endpoints", (await shared.Server).Address];
}
