namespace Tenure.Objects.Tests;

/// <summary>
/// The tests of the election contract that depend on Azure's client or its names. Azurite is slow, so <c>./test all</c>
/// leaves the library's other rules to the contract on S3.
/// </summary>
[Collection(nameof(Azurite))]
public sealed class AzureBlobsClientTests(Azurite server) : IAsyncLifetime
{
    private readonly AzureBlobsElectionContractTests _contract = new(server);

    public Task InitializeAsync() => _contract.InitializeAsync();

    public Task DisposeAsync() => _contract.DisposeAsync();

    [SkippableFact]
    public Task One_candidate_leads_at_a_time() =>
        _contract.One_of_three_candidates_leads_at_a_time_and_each_with_a_higher_token();

    [SkippableFact]
    public Task Similar_names_are_separate_elections() =>
        _contract.Names_that_a_store_might_treat_as_equal_are_separate_elections();

    [SkippableFact]
    public Task Renewals_start_no_traces() => _contract.Renewals_start_no_traces();

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public Task A_campaign_that_loses_any_response_wins() =>
        _contract.A_campaign_that_loses_any_of_its_answers_wins_and_leaves_nothing_in_the_way();

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public Task A_try_throws_if_the_service_does_not_respond() =>
        _contract.A_try_throws_if_the_service_does_not_respond();
}
