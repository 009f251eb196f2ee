using Tenure.Cli;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Compare.Services;

/// <summary>
/// One way to lose a leader. A process leads an election on both services, and candidates in this process wait behind it.
/// </summary>
/// <param name="Name">The name of the election.</param>
/// <param name="How">What happens to the leader, as a part of a sentence.</param>
/// <param name="Signal">The signal that does it.</param>
internal sealed record LostLeader(string Name, string How, Signal Signal)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    public static IReadOnlyList<LostLeader> All { get; } =
    [
        new("stopped", "stops properly, and resigns (SIGTERM)", Signal.Terminate),
        new("killed", "is killed (SIGKILL)", Signal.Kill),
        new("paused", "is suspended (SIGSTOP)", Signal.Stop),
    ];

    /// <summary>Starts the leader, and returns when it leads and the next candidates wait.</summary>
    public async Task<Succession> PrepareAsync(ForeignServers servers, CancellationToken cancellationToken)
    {
        var leads = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Child leader = await Child.StartAsync(
            ["compare-leader", "--election", Name, "--etcd", servers.EtcdUrl, "--zookeeper", servers.ZooKeeperAddress],
            line => { if (line == CompareLeaderCommand.Leads) leads.TrySetResult(); });
        try
        {
            Task first = await Task.WhenAny(
                leads.Task, leader.WaitForExitAsync(cancellationToken), Task.Delay(WaitTimeout, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
            if (first != leads.Task)
                throw new CommandFailedException(
                    $"nobody leads after {WaitTimeout.TotalSeconds:0} s, or the first leader has exited: {leader.Errors}");
            return new Succession(
                this,
                leader,
                new ServiceElection(Name, "next", servers.EtcdUrl, servers.ZooKeeperAddress),
                cancellationToken);
        }
        catch
        {
            await leader.DisposeAsync();
            throw;
        }
    }
}
