using Microsoft.AspNetCore.Http;

namespace Tenure.Consul.Tests;

/// <content>Requests that reach Consul after the candidate has given them up.</content>
public sealed partial class BetweenTests
{
    [SkippableFact]
    public async Task A_late_destruction_of_a_session_ends_no_later_leadership()
    {
        ConsulServer server = await shared.Server;
        string other = await server.AskAsync(HttpMethod.Put, "/v1/session/create", """{"TTL":"600s"}""", "ID");
        string key = $"{ConsulCoordinator.KeyOf(Election)}?flags={KeyFlags.Plain}";
        string? late = null;
        await using Between between = await Between.StartAsync(async context =>
        {
            // The candidate loses its first attempt, and so destroys its session.
            if (late is null && context.Request.Path == "/v1/txn")
                await server.AskAsync(HttpMethod.Put, $"{key}&acquire={other}", "b");
            if (late is null && context.Request.Path.StartsWithSegments("/v1/session/destroy"))
            {
                late = context.Request.Path;
                await server.AskAsync(HttpMethod.Put, $"{key}&release={other}");
                context.Response.StatusCode = StatusCodes.Status504GatewayTimeout;
                return;
            }

            await Between.PassAsync(context, server);
        });
        using LeaderElection candidate = CandidateBehind(between, TimeSpan.FromMinutes(10));
        await using Leadership leadership = await CampaignAsync(candidate);

        await server.AskAsync(HttpMethod.Put, late.ShouldNotBeNull());

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }
}
