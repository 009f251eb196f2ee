using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Changes the peer URLs of a member that moves to another address.</summary>
internal static class MemberUpdateCommand
{
    private static readonly Option<ServerUrl[]> PeerUrls = CommonOptions.PeerUrls("The URLs where the other members will reach it.");

    public static Command Create() => OneMemberCommand.Create(
        "update",
        "Change a member's peer URLs. Then start it with its data directory and the new URLs.",
        "The member that moves.",
        UpdateAsync,
        PeerUrls);

    private static async Task<(string Done, Member Member)> UpdateAsync(
        ClusterClient client, Member member, ParseResult parsed, CancellationToken cancellationToken)
    {
        string[] peerUrls = [.. parsed.GetValue(PeerUrls)!.Select(url => $"{url}")];
        MemberUpdateResponse updated = await MemberChange.RequestAsync(
            $"cannot update '{MemberChange.Title(member)}'",
            client.Etcd.MemberUpdateAsync(new MemberUpdateRequest { ID = member.ID, PeerURLs = { peerUrls } }, cancellationToken));
        string done = $"'{MemberChange.Title(member)}' now has the peer URLs {string.Join(",", peerUrls)}";
        return (done, updated.Members.Single(other => other.ID == member.ID));
    }
}
