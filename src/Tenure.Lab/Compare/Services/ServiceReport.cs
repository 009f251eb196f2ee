using System.Text.Json.Nodes;
using Spectre.Console;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Compare.Services;

/// <summary>Loses leaders on a real etcd and a real ZooKeeper, and shows when each service lets the next one lead.</summary>
internal static class ServiceReport
{
    /// <summary>In this time the next candidates take their places, and the leaders renew their leases.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(bool json, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows()) throw Posix.NotOnWindows("this comparison", "POSIX signals");
        if (ForeignServers.Missing is { } missing) throw new CommandFailedException(missing);

        await using ForeignServers servers = await ForeignServers.StartAsync(cancellationToken);
        var successions = new List<Succession>();
        try
        {
            foreach (LostLeader lost in LostLeader.All) successions.Add(await lost.PrepareAsync(servers, cancellationToken));
            await Task.Delay(Settling, cancellationToken);
            Show(await Task.WhenAll(successions.Select(succession => succession.LoseLeaderAsync())), json);
            return ExitCode.Done;
        }
        finally
        {
            foreach (Succession succession in successions) await succession.DisposeAsync();
        }
    }

    private static void Show(Vacancy[] vacancies, bool json)
    {
        Table table = new Table().RoundedBorder().AddColumn("the leader");
        foreach (string service in (string[])["etcd", "ZooKeeper"])
            table.AddColumn(new TableColumn($"{service}: the next one leads after").RightAligned());
        foreach ((LostLeader lost, TimeSpan etcd, TimeSpan zooKeeper) in vacancies)
        {
            if (json)
                Report.Json(new JsonObject
                {
                    ["leader"] = lost.Name,
                    ["etcdMs"] = Math.Round(etcd.TotalMilliseconds),
                    ["zookeeperMs"] = Math.Round(zooKeeper.TotalMilliseconds),
                });
            else table.AddRow(lost.How, $"{etcd.TotalSeconds:0.00} s", $"{zooKeeper.TotalSeconds:0.00} s");
        }

        if (json) return;
        Terminal.Create().Write(table);
        Console.WriteLine($"The lease on etcd and the session on ZooKeeper last {ServiceElection.Lease.TotalSeconds:0} s.");
    }
}
