using System.CommandLine;
using System.Diagnostics;
using Tenure.Cli;
using Tenure.Cli.Processes;
using Tenure.Lab.Compare.Services;

namespace Tenure.Lab.Compare;

/// <summary>The leader that `tenure compare services` starts and then loses. It is not for users.</summary>
internal static class CompareLeaderCommand
{
    /// <summary>The line that says that this process leads on both services.</summary>
    public const string Leads = "leads";

    public static Command Create()
    {
        var election = new Option<string>("--election") { Required = true };
        var etcd = new Option<string>("--etcd") { Required = true };
        var zooKeeper = new Option<string>("--zookeeper") { Required = true };
        var command = new Command("compare-leader", "A leader of the comparison.") { election, etcd, zooKeeper };
        command.Hidden = true;
        command.SetAction((parsed, cancellationToken) => RunAsync(
            new ServiceElection(parsed.GetValue(election)!, "leader", parsed.GetValue(etcd)!, parsed.GetValue(zooKeeper)!),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(ServiceElection election, CancellationToken cancellationToken)
    {
        // A stopped process cannot notice the end of its standard input.
        Posix.DieWithParent();
        LineReader.Start(_ => { }, () => Process.GetCurrentProcess().Kill());
        using ServiceElection candidate = election;
        Task<Leadership>[] both =
        [
            election.Etcd.CampaignAsync(cancellationToken).AsTask(),
            election.ZooKeeper.CampaignAsync(cancellationToken).AsTask(),
        ];
        Leadership[] leaderships = await Task.WhenAll(both);
        Console.WriteLine(Leads);
        await Task.Delay(Timeout.Infinite, cancellationToken)
            .ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        // On SIGTERM the leader resigns, at both services at once.
        await Task.WhenAll(leaderships.Select(leadership => leadership.DisposeAsync().AsTask()));
        return ExitCode.Done;
    }
}
