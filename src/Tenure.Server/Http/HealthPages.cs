using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Tenure.Node;
using Tenure.Server.Maintenance;
using Tenure.Server.Mapping;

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
        return
        [
            new("/health", HealthAsync),
            // A new process would repair no disk, and a read of the store in memory cannot fail.
            .. Pages("/livez", ("serializable_read", _ => Task.FromResult<string?>(null))),
            .. Pages(
                "/readyz",
                ("data_corruption", _ => Task.FromResult(IsCorrupt ? "alarm activated: CORRUPT" : null)),
                ("serializable_read", _ => Task.FromResult(node.Status.IsUnavailable ? ReasonAmong(MemberCondition.Unwritable) : null)),
                ("linearizable_read", ReadAsync),
                ("non_learner", _ => Task.FromResult(IsLearner ? "not supported for learner" : null))),
        ];
    }

    private bool IsCorrupt => node.Root.Alarms.HasCorrupt || node.Status.Condition.HasFlag(MemberCondition.DataDiffers);

    private bool IsLearner => node.Members.Any(member => member.Id == node.Status.Member && member.IsLearner);

    /// <summary>
    /// With `serializable`, the response is about this member only. `exclude` names alarms that do not count.
    /// </summary>
    private async Task HealthAsync(HttpContext http)
    {
        string? failure = ReasonAmong(MemberCondition.Unwritable) is { } disk ? disk
            : AlarmNames.Active(node.Root, quota).Except(http.Request.Query["exclude"]).FirstOrDefault() is { } alarm ? $"ALARM {alarm}"
            : ReasonAmong(MemberCondition.DataDiffers) is { } differs ? differs
            : http.Request.Query["serializable"] == "true" ? null
            : ReasonAmong(MemberCondition.NoLeader | MemberCondition.NoCommit | MemberCondition.CannotForward) is { } quorum ? quorum
            : await ReadAsync(http.RequestAborted) is { } problem ? $"RANGE ERROR:{problem}"
            : null;
        string response = $$"""{"health":"{{(failure is null ? "true" : "false")}}","reason":"{{failure}}"}""";
        await http.RespondAsync(
            failure is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable,
            "application/json",
            response);
    }

    private string? ReasonAmong(MemberCondition conditions) =>
        ConditionText.Of(node.Status.Condition & conditions).FirstOrDefault()?.HealthReason;

    private async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        // A read round has its own connection, so it would succeed where writes do not. In etcd, both fail together.
        if (ReasonAmong(MemberCondition.Unwritable | MemberCondition.CannotForward) is { } reason) return reason;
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
