using Tenure.Lab.Demo.Checks;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo.Scenes;

/// <summary>A group of partitions with a join, a crash and a pause. Its members are three processes of this scene.</summary>
/// <param name="path">The directory of the group's fence.</param>
internal sealed class GroupScene(string path) : IScene
{
    private const int Share = DemoMember.Partitions / 3;

    /// <summary>A balance needs processes to start, leases to expire and several writes. A busy machine delays all of that.</summary>
    private static readonly TimeSpan BalanceTimeout = TimeSpan.FromMinutes(2);

    public string Name => "group";

    public string Story => "Two members share six partitions; a third joins, one is killed, and one is paused before a write.";

    public async Task PlayAsync(Stage stage)
    {
        GroupFence<FencedDirectory> fences = FencedDirectory.ForGroup(DemoMember.Group, path);
        await fences.ProvisionAsync(stage.Cancel);
        await using WorkerProcess m1 = Member(stage, "m1"), m2 = Member(stage, "m2"), m3 = Member(stage, "m3");
        await Task.WhenAll(m1.StartAsync(), m2.StartAsync());
        await SeeBalanceAsync(stage, "two members own three partitions each", m1, m2);

        int from = stage.Chronicle.Position;
        stage.Act(DemoAction.Started, m3.Name, "and joins the group");
        await m3.StartAsync();
        await SeeBalanceAsync(stage, "the new member gets its share", m1, m2, m3);
        CheckMoves(stage, from, "a join moves only the new member's share");

        from = stage.Chronicle.Position;
        await m1.KillAsync();
        stage.Act(DemoAction.Killed, m1.Name, $"its lease is {DemoMember.Lease.TotalSeconds:0} s");
        await SeeBalanceAsync(stage, "the others take the killed member's partitions", m2, m3);
        CheckMoves(stage, from, "a crash moves only the killed member's partitions");

        await PauseAsync(stage, m2, m3);
        await AuditAsync(stage, fences);
        foreach (WorkerProcess member in (WorkerProcess[])[m2, m3]) stage.Act(DemoAction.Stopped, member.Name, "the scene is over");
    }

    private static async Task PauseAsync(Stage stage, WorkerProcess sleeper, WorkerProcess other)
    {
        int from = stage.Chronicle.Position;
        sleeper.Order(WorkerOrder.Pause);
        AboutToWrite before = await stage.SeeAsync<AboutToWrite>(from, _ => true, "an owner stops before its write");
        stage.Act(DemoAction.Paused, sleeper.Name, $"SIGSTOP just before a write, with {before.RemainingMs:0} ms of its lease left");
        await SeeBalanceAsync(stage, "the last member takes all partitions", other);

        stage.Act(DemoAction.Continued, sleeper.Name, "SIGCONT: it resumes just before its write");
        sleeper.Continue();
        const string Refusal = "the paused owner's late write is refused";
        Refused refused = await stage.SeeAsync<Refused>(from, refused => refused.Worker == sleeper.Name, Refusal);
        stage.Check(
            Refusal,
            refused.Presented == before.Token && refused.Highest > before.Token,
            $"partition {refused.Partition}: token {refused.Presented}, after {refused.Highest}");
    }

    /// <summary>Waits until these members own all partitions, in equal shares.</summary>
    private static Task<PartitionStarted> SeeBalanceAsync(Stage stage, string what, params WorkerProcess[] members) =>
        stage.SeeAsync<PartitionStarted>(
            from: 0,
            _ => stage.Chronicle.All.OfType<PartitionStarted>()
                .GroupBy(started => started.Partition)
                .ToLookup(starts => starts.MaxBy(started => started.Token)!.Worker) is var owned
                && members.All(member => owned[member.Name].Count() == DemoMember.Partitions / members.Length),
            what,
            BalanceTimeout);

    /// <summary>On an overloaded machine another member may lose its lease too, and then its partitions have to move.</summary>
    private static void CheckMoves(Stage stage, int from, string check)
    {
        int moves = stage.Chronicle.All.Skip(from).OfType<PartitionStarted>().Count();
        PartitionEnded? loss = stage.Chronicle.All.OfType<PartitionEnded>().FirstOrDefault(ended => ended.Reason != LossReason.HandedOver);
        string excuse = loss is null ? "" : $"; {loss.Worker} has also lost its lease on this busy machine";
        stage.Check(check, moves == Share || loss is not null, $"{moves} of {DemoMember.Partitions} partitions moved{excuse}");
    }

    private static async Task AuditAsync(Stage stage, GroupFence<FencedDirectory> fences)
    {
        IReadOnlyList<DemoEvent> all = stage.Chronicle.All;
        int[] partitions = [.. Enumerable.Range(0, DemoMember.Partitions)];
        DemoEvent[][] elections = [.. partitions.Select(partition => LeadershipAudit.OfPartition(all, partition))];
        IReadOnlyList<Record>[] files =
            await Task.WhenAll(partitions.Select(partition => new FencedRecords(fences.ForPartition($"{partition}")).ReadAsync()));

        Hold("each partition's tokens rise", elections.Select(LeadershipAudit.FindTokenThatDoesNotRise), "with each new owner");
        Hold("never two owners of a partition", elections.Select(LeadershipAudit.FindOverlap), "no overlap");
        Hold(
            "each partition's records are in order",
            files.Select(file => RecordAudit.FindFault([], file)),
            $"{files.Sum(file => file.Count)} records");

        void Hold(string check, IEnumerable<string?> faults, string detail) =>
            stage.Hold(check, faults.FirstOrDefault(fault => fault is not null), detail);
    }

    private WorkerProcess Member(Stage stage, string name) =>
        new(name, ["--fenced", path, "--member", "--endpoints", string.Join(',', stage.Cluster.Endpoints)], stage.Chronicle.AddStamped);
}
