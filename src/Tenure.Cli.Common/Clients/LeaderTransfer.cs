using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Clients;

/// <summary>A completed transfer of the cluster's leadership, and its duration.</summary>
internal sealed record LeaderTransfer(MemberView From, MemberView To, TimeSpan Took)
{
    /// <param name="cluster">How to reach the cluster.</param>
    /// <param name="view">The cluster's state a moment ago.</param>
    /// <param name="to">The name or id of the next leader; null for the next member that responds.</param>
    public static async Task<LeaderTransfer> RunAsync(
        ClusterClient cluster, ClusterView view, string? to, TimeSpan timeout, CancellationToken cancellationToken)
    {
        MemberView from = view.Leader ?? throw new CommandFailedException("no member leads the cluster, so there is nothing to transfer");
        MemberView target = to is null ? Next(view, from) : Named(view, to);
        if (target.Id == from.Id) throw new CommandFailedException($"'{target.Title}' already leads");

        using MemberClient client = cluster.At(from.Response.Url, timeout);
        long began = TimeProvider.System.GetTimestamp();
        try
        {
            MoveLeaderRequest request = new() { TargetID = target.Id };
            await client.CallAsync(EtcdMethods.MoveLeader, request, MoveLeaderResponse.Parser, cancellationToken);
        }
        catch (EtcdException exception)
        {
            bool gotNoPassword = exception.Status == EtcdErrors.UserEmpty && !cluster.Endpoints.Contains(from.Response.Url);
            string reason = EtcdctlVariables.Explain(exception) + (gotNoPassword ? $", and name {from.Response.Url} in --endpoints" : "");
            throw new CommandFailedException($"'{from.Title}' did not hand over to '{target.Title}': {reason}");
        }

        return new LeaderTransfer(from, target, TimeProvider.System.GetElapsedTime(began));
    }

    private static MemberView Named(ClusterView view, string nameOrId) => view.Find(nameOrId)
        ?? throw new UsageException($"--to '{nameOrId}': the members are {string.Join(", ", view.Members.Select(member => member.Title))}");

    private static MemberView Next(ClusterView view, MemberView leader)
    {
        int start = view.Members.ToList().IndexOf(leader);
        return Enumerable.Range(1, view.Members.Count - 1)
            .Select(step => view.Members[(start + step) % view.Members.Count])
            .FirstOrDefault(member => member.IsReachable)
            ?? throw new CommandFailedException("no other member responds, so none can take over");
    }
}
