using System.CommandLine;
using Spectre.Console;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Lists the members that the responding member knows.</summary>
internal static class MemberListCommand
{
    public static Command Create()
    {
        Option<string[]> endpoints = CommonOptions.Endpoints();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("list", "List the cluster's members.") { endpoints, json };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(endpoints)!, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string[] endpoints, bool json, CancellationToken cancellationToken)
    {
        // The list must also come without a quorum, when nobody can log in.
        using ClusterClient client = MemberChange.Open(endpoints, logsIn: false);
        MemberListResponse list =
            await MemberChange.RequestAsync("cannot list the members", client.Etcd.MemberListAsync(cancellationToken));
        if (json)
            foreach (Member member in list.Members) Report.Json(MemberChange.Values(member));
        else
            Terminal.Create().Write(Draw(list.Members));
        return ExitCode.Done;
    }

    private static Table Draw(IEnumerable<Member> members)
    {
        Table table = new Table().RoundedBorder().AddColumns("id", "name", "votes", "peers at", "clients at");
        foreach (Member member in members)
        {
            table.AddRow(
                $"{member.ID:x}",
                member.Name.Length > 0 ? member.Name.EscapeMarkup() : "[grey]not started[/]",
                member.IsLearner ? "" : "yes",
                string.Join(", ", member.PeerURLs).EscapeMarkup(),
                string.Join(", ", member.ClientURLs).EscapeMarkup());
        }

        return table;
    }
}
