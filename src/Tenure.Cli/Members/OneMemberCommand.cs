using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>Creates a command whose only argument is a member.</summary>
internal static class OneMemberCommand
{
    /// <param name="which">The description of the argument.</param>
    /// <param name="change">Changes the member. Returns a message and the member's new state.</param>
    public static Command Create(
        string name,
        string description,
        string which,
        Func<ClusterClient, Member, ParseResult, CancellationToken, Task<(string Done, Member Member)>> change,
        params Option[] options)
    {
        var member = new Argument<string>("NAME|ID") { Description = which };
        Option<string[]> endpoints = CommonOptions.Endpoints();
        Option<bool> json = CommonOptions.Json();
        var command = new Command(name, description) { member };
        foreach (Option option in (Option[])[.. options, endpoints, json]) command.Add(option);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using ClusterClient client = MemberChange.Open(parsed.GetValue(endpoints)!);
            Member found = await MemberChange.FindAsync(client, parsed.GetValue(member)!, cancellationToken);
            (string done, Member changed) = await change(client, found, parsed, cancellationToken);
            Report.Line(parsed.GetValue(json), done, MemberChange.Values(changed));
            return ExitCode.Done;
        });
        return command;
    }
}
