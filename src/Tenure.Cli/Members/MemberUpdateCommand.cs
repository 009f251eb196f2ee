using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Changes the peer URLs of a member that moves to another address.</summary>
internal static class MemberUpdateCommand
{
    public static Command Create()
    {
        var member = new Argument<string>("NAME|ID") { Description = "The member that moves." };
        Option<ServerUrl[]> peerUrls = CommonOptions.Urls("--peer-urls", "The URLs where the other members will reach it.");
        peerUrls.Required = true;
        Option<string[]> endpoints = CommonOptions.Endpoints();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("update", "Change a member's peer URLs. Then start it with its data directory and the new URLs.")
        {
            member, peerUrls, endpoints, json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(member)!,
            [.. parsed.GetValue(peerUrls)!.Select(url => $"{url}")],
            parsed.GetValue(endpoints)!,
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string nameOrId, string[] peerUrls, string[] endpoints, bool json, CancellationToken cancellationToken)
    {
        using ClusterClient client = MemberChange.Open(endpoints);
        Member member = await MemberChange.FindAsync(client, nameOrId, cancellationToken);
        MemberUpdateResponse updated = await MemberChange.RequestAsync(
            $"cannot update '{MemberChange.Title(member)}'",
            client.Etcd.MemberUpdateAsync(new MemberUpdateRequest { ID = member.ID, PeerURLs = { peerUrls } }, cancellationToken));
        Report.Line(
            json,
            $"'{MemberChange.Title(member)}' now has the peer URLs {string.Join(",", peerUrls)}",
            MemberChange.Values(updated.Members.Single(other => other.ID == member.ID)));
        return ExitCode.Done;
    }
}
