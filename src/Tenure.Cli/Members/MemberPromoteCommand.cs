using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Gives a learner a vote.</summary>
internal static class MemberPromoteCommand
{
    public static Command Create() =>
        OneMemberCommand.Create("promote", "Give a learner a vote.", "The learner. It must have received all data.", PromoteAsync);

    private static async Task<(string Done, Member Member)> PromoteAsync(
        ClusterClient client, Member member, ParseResult parsed, CancellationToken cancellationToken)
    {
        MemberPromoteResponse promoted = await MemberChange.RequestAsync(
            $"cannot promote '{MemberChange.Title(member)}'",
            client.Etcd.MemberPromoteAsync(new MemberPromoteRequest { ID = member.ID }, cancellationToken));
        return ($"'{MemberChange.Title(member)}' now has a vote", promoted.Members.Single(other => other.ID == member.ID));
    }
}
