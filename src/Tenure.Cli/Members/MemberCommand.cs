using System.CommandLine;

namespace Tenure.Cli.Members;

/// <summary>Shows and changes the members of the cluster.</summary>
internal static class MemberCommand
{
    public static Command Create() => new("member", "List, add and remove the cluster's members.")
    {
        MemberListCommand.Create(),
        MemberAddCommand.Create(),
        MemberPromoteCommand.Create(),
        MemberUpdateCommand.Create(),
        MemberRemoveCommand.Create(),
    };
}
