namespace Tenure.Contract;

// Hosts without work, and leaders that step down.
public abstract partial class ScheduleContract
{
    private const int StepDowns = 4;

    private string Work => $"work-{Election}";

    [SkippableFact]
    public async Task A_replica_without_work_leads_until_one_with_work_comes()
    {
        ILeaderStatus idle = (await StartReplicaAsync("a", application => application.AddLeaderElection(Work))).StatusOf(Work);
        await UntilAsync("the replica without work leads", () => Task.FromResult(idle.IsLeader));

        ILeaderStatus worker = await StartWorkerAsync("b");

        await UntilAsync("the worker leads", () => Task.FromResult(worker.IsLeader && idle.Leader == worker.Leader));
        idle.IsLeader.ShouldBeFalse();
    }

    [SkippableFact]
    public async Task A_leader_that_steps_down_is_followed_by_a_standby()
    {
        ILeaderStatus[] replicas = [await StartWorkerAsync("a"), await StartWorkerAsync("b")];
        await UntilAsync("a leader", () => Task.FromResult(replicas.Any(replica => replica.IsLeader)));

        for (int step = 0; step < StepDowns; step++)
        {
            ILeaderStatus leader = replicas.Single(replica => replica.IsLeader), standby = replicas.Single(replica => replica != leader);
            await UntilAsync("a standby", async () => standby.Leader is not null && await _coordinator.CountCandidatesAsync(Work) != 1);
            (await leader.StepDownAsync().WaitAsync(Deadline)).ShouldBeTrue();

            await UntilAsync("the next leader", () => Task.FromResult(replicas.Any(replica => replica.IsLeader)));
            standby.IsLeader.ShouldBeTrue();
        }
    }

    private async Task<ILeaderStatus> StartWorkerAsync(string id) =>
        (await StartReplicaAsync(id, application => application.RunWhileLeader<IServiceProvider>(Work, (_, _) => Task.CompletedTask)))
        .StatusOf(Work);
}
