using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Each route of a page with <c>HideOutputAndMessages</c>, beside a page that shows a secret there.</summary>
public sealed class HiddenOutputTests
{
    private const string Secret = "account 4711";

    private readonly CountingStore _store = new();
    private Func<string, Exception?> _failureOf = _ => null;

    [Fact]
    public async Task Runs_and_problems_keep_only_their_types_and_kinds()
    {
        Dictionary<string, Schedule> schedules = new() { ["zeta"] = new(Secret) };
        await using Replica replica = await StartAsync(builder => Add(builder)
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme", "zeta"]))
            .AddTenantJob<IServiceProvider>("bill", Schedule.Never, (services, _, lost) => Fail(services, lost))
            .UseTenantSchedules<IServiceProvider>("bill", (_, _) => Task.FromResult(schedules))
            .AddJob<IServiceProvider>("mail", Schedule.Never, Fail)
            .UseSchedule<IServiceProvider>("mail", (_, _) => throw new FormatException(Secret)));
        await Eventually.IsTrueAsync("the job is stored", async token => await Acme().GetStatusAsync(token) is not null);
        await Acme().RunNowAsync();
        await Eventually.IsTrueAsync(
            "the run is stored", async token => await Acme().GetHistoryAsync(token) is [{ ErrorMessage: not null, Output.Lines: [_, ..] }]);

        (await ShouldHideAsync(replica, "job?name=bill:acme")).ShouldContain(nameof(FormatException));
        await ShouldHideAsync(replica, "job?name=bill:zeta");
        (await ShouldHideAsync(replica, "state", shown: "source_failing")).ShouldContain("source_failing");
        await ShouldHideAsync(replica, "state?fold=true&unfold=bill");

        ScheduledJob Acme() => replica.Jobs.GetJob("bill", "acme");
    }

    [Fact]
    public async Task Errors_of_the_backend_are_hidden_in_reads_and_actions()
    {
        await using Replica replica = await StartAsync(builder =>
        {
            Add(builder).AddJob<IServiceProvider>("report", Schedule.Never, Fail);
            builder.Services.AddLeaderElection("outbox").UseRecords(Open).RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
            builder.Services.AddLeaderElection("orders").UseRecords(Open)
                .RunForEachPartition(1, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost));
        });
        await replica.Jobs.GetJob("report").PauseAsync();

        Fails(name => name.StartsWith("report", StringComparison.Ordinal));
        await ShouldHideAsync(replica, "job?name=report");
        await ShouldHideAsync(replica, "jobs/resume", new { name = "report" });
        await ShouldHideAsync(replica, "failed-ticks/count", new { });
        await ShouldHideAsync(replica, "failed-ticks/run-again", new { failedUntil = 0 });
        await ShouldHideAsync(replica, "repair/plan", new { });

        Fails(_ => true);
        await ShouldHideAsync(replica, "state", shown: "cannot be used");
        await ShouldHideAsync(replica, "job?name=other");
        await ShouldHideAsync(replica, "groups/refresh", new { name = "orders" });
        Fails(_ => false);

        void Fails(Func<string, bool> isAffected) =>
            Volatile.Write(ref _failureOf, name => isAffected(name) ? new LeaderElectionException(Secret, isTransient: false) : null);
    }

    private static Task Fail(IServiceProvider services, CancellationToken lost)
    {
        services.GetRequiredService<ILogger<HiddenOutputTests>>().Log(LogLevel.Warning, default, Secret, null, (text, _) => text);
        throw new FormatException(Secret);
    }

    private static Task<Replica> StartAsync(Action<WebApplicationBuilder> add) => Replica.StartAsync(add, app =>
    {
        app.MapTenure("/tenure", page => page.KeepErrorMessages = true).RequireAuthorization("staff");
        app.MapTenure("/status", page => page.HideOutputAndMessages = true).RequireAuthorization("staff");
    });

    /// <summary>Waits until the ordinary page shows the secret, and returns the response of the other one.</summary>
    private static async Task<string> ShouldHideAsync(Replica replica, string path, object? body = null, string shown = Secret)
    {
        await Eventually.IsTrueAsync(
            $"{path} shows the secret",
            async _ => await RequestAsync("tenure") is var text && text.Contains(Secret) && text.Contains(shown));
        string hidden = await RequestAsync("status");
        hidden.ShouldNotContain(Secret);
        return hidden;

        async Task<string> RequestAsync(string page)
        {
            Uri url = new($"{replica.Url}/../{page}/api/{path}");
            using HttpResponseMessage response =
                await (body is null ? replica.Http.GetAsync(url) : replica.Http.PostAsJsonAsync(url, body));
            return await response.Content.ReadAsStringAsync();
        }
    }

    private TenureBuilder Add(WebApplicationBuilder builder) => builder.Services.AddShop(election => election.UseRecords(Open))
        .Configure(options => options.ConfigureJobDefaults(job => job.KeepOutput = true));

    private IVersionedObject Open(IServiceProvider services, string name) =>
        new FailingRecord(_store.Open(name), () => Volatile.Read(ref _failureOf)(name));
}
