using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Adds a member, and shows how to start it.</summary>
internal static class MemberAddCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("NAME")
        {
            Description = "The new member's name.",
            CustomParser = result => CommonOptions.Name(result, "the member's name"),
        };
        Option<ServerUrl[]> peerUrls = CommonOptions.PeerUrls("The URLs where the other members will reach the new one.");
        var learner = new Option<bool>("--learner")
        {
            Description = "Add a learner: it receives all data, but has no vote until you promote it.",
        };
        Option<string[]> endpoints = CommonOptions.Endpoints();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("add", "Add a member, which you start after that. A voter gets its vote when it has received all data.")
        {
            name, peerUrls, learner, endpoints, json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(name)!,
            new MemberAddRequest
            {
                PeerURLs = { parsed.GetValue(peerUrls)!.Select(url => $"{url}") },
                IsLearner = parsed.GetValue(learner),
            },
            parsed.GetValue(endpoints)!,
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string name, MemberAddRequest request, string[] endpoints, bool json, CancellationToken cancellationToken)
    {
        using ClusterClient client = MemberChange.Open(endpoints);
        // First find a member that responds. The add request itself is sent only once, because a repetition could add a
        // second member.
        await MemberChange.RequestAsync($"cannot add '{name}'", client.Etcd.MemberListAsync(cancellationToken));
        MemberAddResponse added = await MemberChange.RequestAsync(
            $"cannot add '{name}'", client.Etcd.MemberAddAsync(request, cancellationToken));
        string initialCluster = string.Join(',', added.Members.SelectMany(member =>
            member.PeerURLs.Select(url => $"{(member.ID == added.Member.ID ? name : MemberChange.Title(member))}={url}")));

        JsonObject values = MemberChange.Values(added.Member);
        values["name"] = name;
        values["initialCluster"] = initialCluster;
        Report.Line(
            json,
            $"""
            '{name}' ({added.Member.ID:x}) is added as a {(added.Member.IsLearner ? "learner" : "voter")}. Start it with its own --listen-… URLs and
            tenure serve --name {name} --initial-cluster-state existing --initial-cluster {initialCluster}
            """,
            values);
        return ExitCode.Done;
    }
}
