using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Server.Maintenance;
using Tenure.Server.Mapping;
using Tenure.Store;

namespace Tenure.Server.Http;

/// <summary>
/// The health pages of this member for load balancers and orchestrators, in etcd's format. /livez is about this process
/// only. /readyz and /health are about the cluster, as far as this member can use it.
/// </summary>
internal sealed class HealthPages(ClusterNode node, SpaceQuota quota)
{
    /// <summary>Returns the problem, or null.</summary>
    private delegate Task<string?> Check(CancellationToken cancellationToken);

    public IEnumerable<KeyValuePair<string, RequestDelegate>> All()
    {
        // A read of the store in memory cannot fail, so every response is a success.
        (string, Check) serializable = ("serializable_read", _ => Task.FromResult<string?>(null));
        return
        [
            new("/health", HealthAsync),
            .. Pages("/livez", serializable),
            .. Pages(
                "/readyz",
                ("data_corruption", _ =>
                    Task.FromResult(node.Root.Alarms.HasCorrupt || node.Integrity.IsDifferent ? "alarm activated: CORRUPT" : null)),
                serializable,
                ("linearizable_read", ReadAsync),
                ("non_learner", _ => Task.FromResult(IsLearner ? "not supported for learner" : null))),
        ];
    }

    private bool IsLearner => node.Members.Any(member => member.Id == node.Status.Member && member.IsLearner);

    /// <summary>
    /// With `serializable`, the response is about this member only. `exclude` names alarms that do not count.
    /// </summary>
    private async Task HealthAsync(HttpContext http)
    {
        string[] alarms = [.. node.Root.Alarms.All.Select(alarm => AlarmNames.Of(alarm.Kind))];
        if (quota.IsRefusing) alarms = [.. alarms, AlarmNames.Of(AlarmKind.NoSpace)];
        string? failure = node.HasFullDisk ? "DISK FULL"
            : alarms.Except(http.Request.Query["exclude"]).FirstOrDefault() is { } alarm ? $"ALARM {alarm}"
            : node.Integrity.IsDifferent ? "ALARM CORRUPT"
            : http.Request.Query["serializable"] == "true" ? null
            : node.Status.Leader == NodeId.None ? "RAFT NO LEADER"
            : await ReadAsync(http.RequestAborted) is { } problem ? $"RANGE ERROR:{problem}"
            : null;
        string response = $$"""{"health":"{{(failure is null ? "true" : "false")}}","reason":"{{failure}}"}""";
        await http.RespondAsync(
            failure is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable,
            "application/json",
            response);
    }

    private async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await node.ReadAsync(cancellationToken);
            return null;
        }
        catch (NodeException exception)
        {
            return Failures.ToStatus(exception)!.Value.Message;
        }
    }

    /// <summary>Creates one page for all checks, where `exclude` can leave some out, and one page for each check.</summary>
    private static IEnumerable<KeyValuePair<string, RequestDelegate>> Pages(string path, params (string Name, Check Check)[] checks) =>
    [
        new(path, http => RespondAsync(http, checks.Where(check => !http.Request.Query["exclude"].Contains(check.Name)))),
        .. checks.Select(check => new KeyValuePair<string, RequestDelegate>($"{path}/{check.Name}", http => RespondAsync(http, [check]))),
    ];

    private static async Task RespondAsync(HttpContext http, IEnumerable<(string Name, Check Check)> checks)
    {
        StringBuilder report = new();
        bool isWell = true;
        foreach ((string name, Check check) in checks)
        {
            string? failure = await check(http.RequestAborted);
            isWell &= failure is null;
            report.Append(failure is null ? $"[+]{name} ok\n" : $"[-]{name} failed: {failure}\n");
        }

        bool isVerbose = http.Request.Query.TryGetValue("verbose", out StringValues _);
        string response = !isWell ? $"{report}" : isVerbose ? $"{report}ok\n" : "ok\n";
        await http.RespondAsync(
            isWell ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, "text/plain; charset=utf-8", response);
    }
}
