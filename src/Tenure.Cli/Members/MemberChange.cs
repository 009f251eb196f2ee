using System.Text.Json.Nodes;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Members;

/// <summary>The common parts of the commands that change members.</summary>
internal static class MemberChange
{
    // A change waits for the change before it, and may have to be sent again to a new leader.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    public static ClusterClient Open(string[] endpoints, bool logsIn = true) => ClusterClient.Open(endpoints, WaitTimeout, logsIn);

    /// <summary>Makes one call. If the cluster refuses it, the error says what was not done.</summary>
    public static async Task<T> RequestAsync<T>(string undone, Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (EtcdException exception)
        {
            string advice = exception.Status == EtcdErrors.TimedOut
                ? "; this needs a majority of the members, and `tenure doctor` says what to do without one"
                : exception.Status == EtcdErrors.Unhealthy
                ? "; a member is down or cannot write, and `tenure status` shows which: repair that one, or remove it first"
                : "";
            throw new CommandFailedException($"{undone}: {EtcdctlVariables.Explain(exception)}{advice}");
        }
    }

    /// <summary>Finds a member by its name or id.</summary>
    public static async Task<Member> FindAsync(ClusterClient client, string nameOrId, CancellationToken cancellationToken)
    {
        MemberListResponse list = await RequestAsync("cannot list the members", client.Etcd.MemberListAsync(cancellationToken));
        return list.Members.FirstOrDefault(member => member.Name == nameOrId)
            ?? list.Members.FirstOrDefault(
                member => string.Equals($"{member.ID:x}", nameOrId.TrimStart('0'), StringComparison.OrdinalIgnoreCase))
            ?? throw new UsageException(
                $"no member is called '{nameOrId}': the members are {string.Join(", ", list.Members.Select(Title))}");
    }

    /// <summary>The member's name; its id if it has not started yet and has no name.</summary>
    public static string Title(Member member) => member.Name.Length > 0 ? member.Name : $"{member.ID:x}";

    public static JsonObject Values(Member member) => new()
    {
        ["id"] = $"{member.ID:x}",
        ["name"] = member.Name,
        ["learner"] = member.IsLearner,
        ["peerUrls"] = new JsonArray([.. member.PeerURLs.Select(url => JsonValue.Create(url))]),
        ["clientUrls"] = new JsonArray([.. member.ClientURLs.Select(url => JsonValue.Create(url))]),
    };
}
