using Tenure.Cli.Output;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo.Scenes;

/// <summary>
/// The pause that no lease can make safe; several scenes share it. The leader checks its lease and is stopped before its
/// write. While it sleeps, its lease ends, and another worker leads and writes. Then it wakes and carries out its
/// write.
/// </summary>
/// <param name="Sleeper">The worker that was stopped.</param>
/// <param name="Before">What the worker saw of its lease before it stopped.</param>
/// <param name="Next">The worker that led meanwhile.</param>
/// <param name="Woken">The position in the chronicle at which the demo woke the worker.</param>
internal sealed record LateWrite(WorkerProcess Sleeper, AboutToWrite Before, Leading Next, int Woken)
{
    private const int RecordsMeanwhile = 3;

    public static async Task<LateWrite> StageAsync(Stage stage, bool fenced)
    {
        Acknowledged last = await stage.SeeWritingAsync(fenced);
        return await StageAsync(stage, () => stage.Worker(last.Worker).Order(WorkerOrder.Pause));
    }

    public static async Task<LateWrite> StageAsync(Stage stage, Action requestPause)
    {
        int from = stage.Chronicle.Position;

        // The worker stops itself with SIGSTOP between its check and its write. A signal from outside would hit that
        // point only by luck.
        requestPause();
        AboutToWrite before = await stage.SeeAsync<AboutToWrite>(from, _ => true, "the leader stops before its write");
        WorkerProcess sleeper = stage.Worker(before.Worker);
        stage.Act(
            DemoAction.Paused,
            sleeper.Name,
            $"SIGSTOP just before record {before.N}, with {before.RemainingMs:0} ms of its lease left");

        Leading next = await stage.SeeAsync<Leading>(
            from, leading => leading.Token > before.Token, "another worker leads while it sleeps");
        await stage.SeeAsync<Acknowledged>(
            from,
            record => record.Token >= next.Token && record.N >= before.N + RecordsMeanwhile - 1,
            "the other one writes while it sleeps");

        int woken = stage.Chronicle.Position;
        // Recorded before the signal: the woken worker writes before the sender of the signal continues.
        stage.Act(DemoAction.Continued, sleeper.Name, "SIGCONT: it resumes just before its write");
        sleeper.Continue();
        return new LateWrite(sleeper, before, next, woken);
    }

    /// <summary>The library notifies the woken worker that it no longer leads.</summary>
    public async Task CheckLossAsync(Stage stage)
    {
        const string Loss = "the resumed worker's Lost fires";
        Lost lost = await stage.SeeAsync<Lost>(Woken, lost => lost.Worker == Sleeper.Name && lost.Token == Before.Token, Loss);
        stage.Check(Loss, lost.Reason != LossReason.Resigned, lost.Reason.InWords());
    }
}
