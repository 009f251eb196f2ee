namespace Tenure.Consul.Tests;

/// <summary>After a crash Consul's lock-delay of at least 15 seconds has to pass too.</summary>
public sealed class ConsulRunTests(SharedConsul shared) : MixedVersionSuite, IClassFixture<SharedConsul>
{
    protected override async Task<string[]> PlaceAsync() => ["--backend", "consul", "--endpoints", (await shared.Server).Address];

    [SkippableTheory]
    [InlineData(TwoAddresses.Fault.Refuses)]
    [InlineData(TwoAddresses.Fault.Hangs)]
    [InlineData(TwoAddresses.Fault.Closes)]
    [InlineData(TwoAddresses.Fault.HasNoLeader)]
    public async Task A_name_leads_to_its_next_address_if_the_first_does_not_serve(TwoAddresses.Fault fault)
    {
        using TwoAddresses name = new(new Uri((await shared.Server).Address).Port, fault);

        await name.ShouldLeadAsync("--backend", "consul", "--endpoints", $"http://{name.Address}");
    }
}
