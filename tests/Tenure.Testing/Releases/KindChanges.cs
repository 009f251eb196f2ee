namespace Tenure.Testing;

/// <summary>Rolling deployments between a leader or a job and a group, whose old replicas are of the previous release.</summary>
public static class KindChanges
{
    private const string WaitsForLeader = "runs this name as a leader or a job";
    private const string WaitsForMember = "waiting: '(group) member' leads";

    public static async Task FromLeaderToGroupAndBackAsync(string[] place)
    {
        await using Deployment replicas = new(place);
        replicas.Start(Released.Previous.Command, "leader");
        await replicas.WorksAsync("leader");
        replicas.Start(TenureCommand.File, "member", Deployment.Group);
        replicas.Start(Released.Previous.Command, "standby");
        await replicas.LogsAsync("member", WaitsForLeader);
        await replicas.LogsAsync("standby", "waiting: 'leader' leads");

        await replicas.StopAsync("leader");
        await replicas.WorksAsync("standby");
        await replicas.StopAsync("standby", Signal.Kill);
        await replicas.WorksAsync("member", scopes: 2);
        await ShouldShowGroupAsync(replicas, place);

        replicas.Start(Released.Previous.Command, "rollback");
        await replicas.LogsAsync("rollback", WaitsForMember);
        await replicas.StopAsync("member");
        await replicas.WorksAsync("rollback");

        Turns(replicas).ShouldBe(["leader", "standby", "member", "rollback"]);
    }

    public static async Task FromGroupToJobAndBackAsync(string[] place)
    {
        await using Deployment replicas = new(place);
        replicas.Start(Released.Previous.Command, "member", Deployment.Group);
        await replicas.WorksAsync("member", scopes: 2);
        await ShouldShowGroupAsync(replicas, place);
        replicas.Start(TenureCommand.File, "leader");
        await replicas.LogsAsync("leader", WaitsForMember);
        await replicas.StopAsync("leader");
        replicas.Start(TenureCommand.File, "job", Deployment.Job);
        await replicas.LogsAsync("job", WaitsForMember);

        await replicas.StopAsync("member", Signal.Kill);
        await replicas.WorksAsync("job");
        Turns(replicas).ShouldBe(["member", "job"]);

        replicas.Start(Released.Previous.Command, "rollback", Deployment.Group);
        await replicas.LogsAsync("rollback", WaitsForLeader);
        await replicas.StopAsync("job");
        await replicas.WorksAsync("rollback", scopes: 2);
    }

    private static async Task ShouldShowGroupAsync(Deployment replicas, string[] place)
    {
        (await TenureCommand.RunAsync(["leader", replicas.Name, .. place])).Text.ShouldContain("runs as a group of 1 member;");
        (await TenureCommand.RunAsync(["run", replicas.Name, .. place, "--no-wait", "--", "true"])).ExitCode.ShouldBe(5);
    }

    private static IEnumerable<string> Turns(Deployment replicas)
    {
        string[] writers = [.. replicas.Writes.Select(write => write.Replica)];
        return writers.Where((writer, index) => index == 0 || writer != writers[index - 1]);
    }
}
