namespace Tenure.Testing;

/// <summary>Rolling deployments between a leader or a job and a group, whose old replicas are of a release.</summary>
public static class KindChanges
{
    private const string WaitsForLeader = "runs this name as a leader or a job";
    private const string WaitsForMember = "waiting: '(group) member' leads";

    public static async Task FromLeaderToGroupAndBackAsync(Released release, string[] place)
    {
        await using Deployment replicas = new(place);
        replicas.Start(release.Command, "leader");
        await replicas.WorksAsync("leader");
        replicas.Start(TenureCommand.File, "member", Deployment.Group);
        replicas.Start(release.Command, "standby");
        await replicas.LogsAsync("member", WaitsForLeader);
        await replicas.LogsAsync("standby", "waiting: 'leader' leads");

        await replicas.StopAsync("leader");
        await replicas.WorksAsync("standby");
        await replicas.StopAsync("standby", Signal.Kill);
        await replicas.WorksAsync("member", scopes: 2);
        await ShouldShowGroupAsync(replicas, place);

        replicas.Start(release.Command, "rollback");
        await replicas.LogsAsync("rollback", WaitsForMember);
        await replicas.StopAsync("member");
        await replicas.WorksAsync("rollback");

        Turns(replicas).ShouldBe(["leader", "standby", "member", "rollback"]);
    }

    public static async Task FromGroupToJobAndBackAsync(Released release, string[] place)
    {
        // A member of 0.1.535 does not campaign under the group's name, so it is the leader that has to give way.
        bool membersCampaign = release != Released.Version535;
        string waitsForGroup = membersCampaign ? WaitsForMember : "a group runs under this name";
        await using Deployment replicas = new(place);
        replicas.Start(release.Command, "member", Deployment.Group);
        await replicas.WorksAsync("member", scopes: 2);
        await ShouldShowGroupAsync(replicas, place);
        replicas.Start(TenureCommand.File, "leader");
        await replicas.LogsAsync("leader", waitsForGroup);
        await replicas.StopAsync("leader");
        replicas.Start(TenureCommand.File, "job", Deployment.Job);
        await replicas.LogsAsync("job", waitsForGroup);

        await replicas.StopAsync("member", Signal.Kill);
        await replicas.WorksAsync("job");
        Turns(replicas).ShouldBe(["member", "job"]);

        replicas.Start(release.Command, "rollback", Deployment.Group);
        if (membersCampaign)
        {
            await replicas.LogsAsync("rollback", WaitsForLeader);
            await replicas.StopAsync("job");
        }
        else
        {
            await replicas.LogsAsync("job", "a group has started under this name");
        }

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
