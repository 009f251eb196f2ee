using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Removes a member from the cluster permanently.</summary>
internal static class MemberRemoveCommand
{
    public static Command Create() =>
        OneMemberCommand.Create(
            "remove", "Remove a member permanently. It stops, and its data becomes useless.", "The member.", RemoveAsync);

    private static async Task<(string Done, Member Member)> RemoveAsync(
        ClusterClient client, Member member, ParseResult parsed, CancellationToken cancellationToken)
    {
        int left = await MemberChange.RequestAsync(
            $"cannot remove '{MemberChange.Title(member)}'", SendAsync(client.Etcd, member.ID, cancellationToken));
        return ($"'{MemberChange.Title(member)}' was removed; {left} members are left", member);
    }

    /// <summary>Returns how many members are left.</summary>
    private static async Task<int> SendAsync(EtcdClient etcd, ulong id, CancellationToken cancellationToken)
    {
        try
        {
            return (await etcd.MemberRemoveAsync(new MemberRemoveRequest { ID = id }, cancellationToken)).Members.Count;
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.Stopped)
        {
            // The member may serve its own removal, and learn of it from its peers before it has applied it.
            if (await CountWithoutAsync(etcd, id, cancellationToken) is { } left) return left;
            throw;
        }
    }

    /// <summary>Returns null if the cluster still has the member, or if no other endpoint responds.</summary>
    private static async Task<int?> CountWithoutAsync(EtcdClient etcd, ulong id, CancellationToken cancellationToken)
    {
        try
        {
            MemberListResponse list = await etcd.LinearizableMemberListAsync(cancellationToken);
            return list.Members.Any(member => member.ID == id) ? null : list.Members.Count;
        }
        catch (EtcdException)
        {
            return null;
        }
    }
}
