using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Audits;

/// <summary>A program that controls the jobs through the public API, with one action at a time.</summary>
internal sealed class ShopOperator(Shop shop)
    : RecordProcess(shop.World, "operator", new ProcessClock(default), pollMilliseconds: [60_000], AuditScenario.Set)
{
    private Task _last = Task.CompletedTask;

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
    }

    public void Pause(JobFacts job) => Act("pause", job, async controls =>
    {
        if (job.IsPaused) return;
        job.Pauses.Add(new(shop.Now));
        try
        {
            await controls.PauseAsync();
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient)
        {
            job.Pauses.RemoveAt(job.Pauses.Count - 1);
        }
    });

    public void Resume(JobFacts job) => Act("resume", job, async controls =>
    {
        await controls.ResumeAsync();
        if (job.IsPaused) job.Pauses[^1].To = shop.Now;
    });

    public void RunNow(JobFacts job) => Act("run now", job, controls =>
    {
        job.Requests.Add(shop.Now);
        return controls.RunNowAsync();
    });

    public void Rename(JobFacts job) => Act("rename", job, controls => controls.RenameAsync(Release.SecondName(job.Name)));

    public void Remove(JobFacts job) => Act("remove", job, controls =>
    {
        job.Removals.Add(new(shop.Now, RemovalCause.Operator));
        return controls.RemoveAsync();
    });

    protected override Task RunAsync() => Task.CompletedTask;

    private void Act(string action, JobFacts job, Func<ScheduledJob, Task> call)
    {
        Tasks.Start(() => _last = ActAfterAsync(_last));

        async Task ActAfterAsync(Task previous)
        {
            await previous;
            World.CountFault(action, job.Name);
            try
            {
                await call(new JobSet(Election, Time).GetJob(job.Name));
            }
            catch (LeaderElectionException exception)
            {
                World.Narrate($"the operator's action has failed: {exception.Message}");
            }
        }
    }
}
