namespace Tenure.Contract;

public abstract partial class ElectionContract
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_caller_may_block_on_every_method_under_a_synchronization_context()
    {
        LeaderElection candidate = Candidate(await CoordinatorAsync(), "a");

        Leadership leadership = await UnavailableContext.CallAsync(() => candidate.CampaignAsync().AsTask());
        await UnavailableContext.CallAsync(() => candidate.GetLeaderAsync().AsTask());
        IAsyncEnumerator<LeaderInfo?> leaders = candidate.ObserveAsync().GetAsyncEnumerator();
        await UnavailableContext.CallAsync(() => leaders.MoveNextAsync().AsTask());
        Task<bool> change = UnavailableContext.CallAsync(() => leaders.MoveNextAsync().AsTask());
        await UnavailableContext.CallAsync(() => leadership.ResignAsync());
        await change;
        await UnavailableContext.CallAsync(() => leaders.DisposeAsync().AsTask());

        Leadership next = await CampaignAsync(candidate);
        await UnavailableContext.CallAsync(() => next.DisposeAsync().AsTask());
    }
}
