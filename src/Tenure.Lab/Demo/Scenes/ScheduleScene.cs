using Tenure.Cli.Clients;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo.Scenes;

/// <summary>A job of a set, whose leaders fail in the middle of a run. It is the last scene, so the killed worker stays down.</summary>
/// <param name="pauseFile">See <see cref="WorkerOrder.Schedule"/>.</param>
internal sealed class ScheduleScene(string pauseFile) : IScene
{
    /// <summary>Three hosts start at once, perhaps on a busy machine.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    public string Name => "schedule";

    public string Story => "A job runs each second; one leader is killed in the middle of a run, and the next one is paused in one.";

    public async Task PlayAsync(Stage stage)
    {
        using LeaderElection election = Elections.Open(DemoWorker.Election, stage.Cluster.Endpoints, new LeaderElectionOptions());
        ScheduledJob job = new(election);
        int from = stage.Chronicle.Position;
        foreach (WorkerProcess worker in stage.Workers) worker.Order($"{WorkerOrder.Schedule} {pauseFile}");
        stage.Act(DemoAction.Moved, "all workers", "they write one record for each tick now");
        await stage.SeeAsync<TickStarted>(from, _ => true, "a tick starts", StartTimeout);
        await stage.SeeWritingAsync();

        await CheckReportAsync(stage, job, "killed", await KillAsync(stage));

        await stage.SeeWritingAsync();
        LateWrite late = await LateWrite.StageAsync(stage, PauseNextRun);
        const string Refusal = "the paused run's write is refused";
        Refused refused = await stage.SeeAsync<Refused>(late.Woken, refused => refused.Worker == late.Sleeper.Name, Refusal);
        stage.Check(Refusal, refused.Presented == late.Before.Token, $"token {refused.Presented}, after {refused.Highest}");
        await CheckReportAsync(stage, job, "paused", late.Before.Token);
        await stage.SeeWritingAsync();

        DateTimeOffset[] ticks = [.. stage.Chronicle.All.OfType<TickStarted>().Select(started => started.Tick).Order()];
        int distinct = ticks.Distinct().Count(), planned = 1 + (int)(ticks[^1] - ticks[0]).TotalSeconds;
        stage.Check("no tick starts twice", distinct == ticks.Length, $"{ticks.Length} starts of {distinct} ticks");
        stage.Check("no takeover loses a tick", distinct == planned, $"{distinct} of {planned} planned ticks have started");
    }

    private void PauseNextRun() => File.WriteAllBytes(pauseFile, []);

    /// <summary>Returns the token of the killed leader, as soon as the next one runs the job.</summary>
    private async Task<long> KillAsync(Stage stage)
    {
        // The worker stops itself in its next run. A signal from outside would hit a run only by luck.
        int from = stage.Chronicle.Position;
        PauseNextRun();
        AboutToWrite run = await stage.SeeAsync<AboutToWrite>(from, _ => true, "the leader is in the middle of a run");
        await stage.Worker(run.Worker).KillAsync();
        stage.Act(DemoAction.Killed, run.Worker, "in the middle of its run");
        await stage.SeeAsync<TickStarted>(from, started => started.Token > run.Token, "another worker runs the job after the kill");
        return run.Token;
    }

    private static async Task CheckReportAsync(Stage stage, ScheduledJob job, string fault, long token)
    {
        DateTimeOffset tick = stage.Chronicle.All.OfType<TickStarted>().Last(started => started.Token == token).Tick;
        JobRun? run = (await job.GetStatusAsync(stage.Cancel))?.Runs.FirstOrDefault(run => run.Tick.Time == tick);
        stage.Check($"the {fault} run is reported as interrupted", run?.Result == RunResult.Interrupted, $"tick {tick:HH:mm:ss}");
    }
}
