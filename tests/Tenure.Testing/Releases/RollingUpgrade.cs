using System.Globalization;

namespace Tenure.Testing;

/// <summary>A replica of the previous release takes over from one of this version, and is replaced by another.</summary>
public static class RollingUpgrade
{
    public static async Task OfElectionAsync(string[] place)
    {
        await using Deployment replicas = new(place);
        await TakeTurnsAsync(replicas, ["--fast-takeover-endpoint", "127.0.0.1:0"], Signal.Kill);
    }

    public static async Task OfJobAsync(string[] place)
    {
        await using Deployment replicas = new(place);
        await TakeTurnsAsync(replicas, Deployment.Job, Signal.Terminate);

        DateTimeOffset[] ticks = [.. replicas.Writes.Select(write => DateTimeOffset.Parse(write.Tick, CultureInfo.InvariantCulture))];
        ticks.ShouldBe(ticks.Select((_, index) => ticks[0].AddSeconds(index)), $"each tick runs once\n{replicas.Logs}");
    }

    public static async Task OfGroupAsync(string[] place)
    {
        await using Deployment replicas = new(place);
        replicas.Start(TenureCommand.File, "first", Deployment.Group);
        await replicas.WorksAsync("first", scopes: 2);
        replicas.Start(Released.Previous.Command, "old", Deployment.Group);
        await replicas.WorksAsync("old");
        await replicas.StopAsync("first");
        await replicas.WorksAsync("old", scopes: 2);
        replicas.Start(TenureCommand.File, "last", Deployment.Group);
        await replicas.WorksAsync("last");
        await replicas.StopAsync("old", Signal.Kill);
        await replicas.WorksAsync("last", scopes: 2);

        TokensShouldRise(replicas);
    }

    private static async Task TakeTurnsAsync(Deployment replicas, string[] options, Signal stop)
    {
        replicas.Start(TenureCommand.File, "first", options);
        await replicas.WorksAsync("first");
        await ReplaceAsync("first", "old", Released.Previous.Command);
        await ReplaceAsync("old", "last", TenureCommand.File);
        TokensShouldRise(replicas);

        async Task ReplaceAsync(string leader, string standby, string command)
        {
            replicas.Start(command, standby, options);
            await replicas.LogsAsync(standby, $"waiting: '{leader}' leads");
            await replicas.StopAsync(leader, stop);
            await replicas.WorksAsync(standby);
        }
    }

    private static void TokensShouldRise(Deployment replicas)
    {
        foreach (IGrouping<string, long> tokens in replicas.Writes.GroupBy(write => write.Scope, write => write.Token))
            tokens.ShouldBeInOrder(SortDirection.Ascending, "a former owner wrote after its successor");
    }
}
