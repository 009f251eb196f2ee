namespace Tenure.Consul.Tests;

public sealed class ConsulSampleTests(SharedConsul shared) : SampleSuite, IClassFixture<SharedConsul>
{
    protected override string Sample => "ConsulWorker";

    protected override async Task<string[]> ArgumentsAsync() => ["--consul", (await shared.Server).Address];
}
