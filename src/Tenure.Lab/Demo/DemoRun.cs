using Tenure.Cli.LocalClusters;
using Tenure.Cli.Processes;
using Tenure.Lab.Demo.Checks;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Scenes;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo;

/// <summary>
/// One run of the demo. It starts the nodes and workers and plays the scenes. After each scene it checks whether
/// everything held.
/// </summary>
internal sealed class DemoRun(Chronicle chronicle, TemporaryDirectory directory)
{
    private readonly string _fencedPath = Path.Combine(directory.Path, "fenced");
    private readonly string _plainPath = Directory.CreateDirectory(Path.Combine(directory.Path, "plain")).FullName;

    /// <summary>The scenes, in the order in which they are played.</summary>
    public static IReadOnlyList<string> SceneNames { get; } =
        ["kill", "pause", "partition", "handover", "database", "unfenced", "group", "schedule"];

    /// <summary>Whether this machine has what the scene needs.</summary>
    public static bool CanPlay(string scene) => scene != "database" || DemoDatabase.IsInstalled;

    /// <summary>Plays the scenes of these names.</summary>
    /// <returns>Whether every check held.</returns>
    public async Task<bool> PlayAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        var fenced = new FencedRecords(
            await FencedDirectory.ProvisionAsync(_fencedPath, DemoWorker.Election, cancellationToken: cancellationToken));
        await using DatabaseScene database = new();
        IScene[] scenes = [.. Scenes(database).Where(scene => names.Contains(scene.Name))];

        await using LocalCluster cluster =
            await LocalCluster.StartAsync(Path.Combine(directory.Path, "nodes"), new LocalSettings("error"), cancellationToken);
        await using var monitor = new ClusterMonitor(cluster.Nodes, chronicle, TimeProvider.System);
        await using var workers = new WorkerGroup(cluster.Endpoints, _fencedPath, _plainPath, chronicle);
        monitor.Start();
        await workers.StartAsync();

        foreach (IScene scene in scenes)
        {
            var stage = new Stage(scene.Name, cluster, workers.All, monitor, chronicle, cancellationToken);
            if (!await IsPlayedAsync(scene, stage, fenced)) break; // The next scene would start from an unknown state.
        }

        return Judge();
    }

    private IReadOnlyList<IScene> Scenes(DatabaseScene database) => [
        new KillScene(),
        new PauseScene(),
        new PartitionScene(),
        new HandoverScene(),
        database,
        new UnfencedScene(new PlainRecords(_plainPath)),
        new GroupScene(Path.Combine(directory.Path, "group")),
        new ScheduleScene(Path.Combine(directory.Path, "pause")),
    ];

    /// <summary>Plays a scene to its end, or up to the first expected event that did not come.</summary>
    private async Task<bool> IsPlayedAsync(IScene scene, Stage stage, FencedRecords fenced)
    {
        chronicle.Add(new SceneBegan(scene.Name, scene.Story));
        try
        {
            await scene.PlayAsync(stage);
            return true;
        }
        catch (NotSeenException exception)
        {
            stage.Check(exception.What, held: false, exception.Message);
            return false;
        }
        finally
        {
            await AuditAsync(stage, fenced);
        }
    }

    /// <summary>Checks what must hold after every scene.</summary>
    private async Task AuditAsync(Stage stage, FencedRecords fenced)
    {
        // The order matters: every record that was acknowledged before we read the file must be in the file.
        IReadOnlyList<DemoEvent> all = chronicle.All;
        Acknowledged[] acknowledged = [.. all.OfType<Acknowledged>().Where(record => record is { Fenced: true, Database: false })];
        IReadOnlyList<Record> file = await fenced.ReadAsync();

        stage.Hold(
            "tokens strictly rise",
            LeadershipAudit.FindTokenThatDoesNotRise(all),
            $"{all.OfType<Leading>().Count()} leaderships so far");
        stage.Hold("never two leaders at once", LeadershipAudit.FindOverlap(all), "no overlap");
        stage.Hold("never two leading nodes in a term", LeadershipAudit.FindTermWithTwoLeaders(all), $"{stage.Term} terms so far");
        stage.Hold(
            "no acknowledged record is lost",
            RecordAudit.FindFault(acknowledged, file),
            $"{acknowledged.Length} acknowledged, all in the file, in order and once");
    }

    private bool Judge()
    {
        Checked[] checks = [.. chronicle.All.OfType<Checked>()];
        string[] failed = [.. checks.Where(check => !check.Held).Select(check => $"{check.Scene}: {check.Check}")];
        chronicle.Add(new Verdict(failed.Length == 0 ? "pass" : "fail", checks.Length, failed));
        return failed.Length == 0;
    }
}
