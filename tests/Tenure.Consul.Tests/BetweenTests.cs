using Microsoft.AspNetCore.Http;
using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>What is lost or changed on the way to Consul and back.</summary>
public sealed partial class BetweenTests(SharedConsul shared) : ElectionTestBase, IClassFixture<SharedConsul>
{
    [SkippableTheory]
    [InlineData("/v1/session/create")]
    [InlineData("/v1/txn")]
    [Trait("Category", "Liveness")]
    public async Task An_attempt_whose_response_was_lost_is_followed_by_one_that_wins_and_leaves_no_session_for_good(string path)
    {
        ConsulServer server = await shared.Server;
        int lost = 0;
        await using Between between = await Between.StartAsync(context =>
            Between.PassAsync(context, server, context.Request.Path == path && Interlocked.Exchange(ref lost, 1) == 0));

        await using (Leadership leadership = await CampaignAsync(CandidateBehind(between)))
        {
            lost.ShouldBe(1);
            await RenewedAsync(leadership);
        }

        await UntilAsync("no session is left", async () => !await HasSessionsAsync());
    }

    [SkippableFact]
    public async Task A_release_whose_response_was_lost_is_sent_again()
    {
        ConsulServer server = await shared.Server;
        int sent = 0;
        await using Between between = await Between.StartAsync(context =>
            Between.PassAsync(context, server, context.Request.Query.ContainsKey("release") && Interlocked.Increment(ref sent) < 3));
        Leadership leadership = await CampaignAsync(CandidateBehind(between));

        await leadership.ResignAsync();

        sent.ShouldBe(3);
        (await HasSessionsAsync()).ShouldBeFalse();
    }

    [SkippableFact]
    public async Task An_attempt_that_came_too_late_has_no_session_while_it_waits()
    {
        ConsulServer server = await shared.Server;
        string other = await server.AskAsync(HttpMethod.Put, "/v1/session/create", """{"Name":"other","TTL":"60s"}""", "ID");
        string key = $"{ConsulCoordinator.KeyOf(Election)}?flags={KeyFlags.Plain}";
        TaskCompletionSource tooLate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Between between = await Between.StartAsync(async context =>
        {
            if (context.Request.Path == "/v1/session/create" && !tooLate.Task.IsCompleted)
                await server.AskAsync(HttpMethod.Put, $"{key}&acquire={other}", "b");
            await Between.PassAsync(context, server);
            if (context.Request.Path == "/v1/txn") tooLate.TrySetResult();
        });
        Task<Leadership> campaign = CandidateBehind(between, TimeSpan.FromMinutes(2)).CampaignAsync().AsTask();

        await tooLate.Task.WaitAsync(Deadline);
        await UntilAsync("no session is left", async () => !await HasSessionsAsync());
        campaign.IsCompleted.ShouldBeFalse();

        await server.AskAsync(HttpMethod.Put, $"{key}&release={other}");
        await (await campaign.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_leaves_between_the_read_and_the_request_that_waits_is_followed()
    {
        ConsulServer server = await shared.Server;
        Leadership first = await CampaignAsync(Candidate(new ConsulCoordinator(server), "a", TimeSpan.FromMinutes(2)));
        int looks = 0;
        TaskCompletionSource left = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Between between = await Between.StartAsync(async context =>
        {
            // The campaign has looked twice: whether the lock is free, and from where to wait.
            if (Interlocked.Increment(ref looks) == 3)
            {
                await first.ResignAsync();
                left.SetResult();
            }

            if (looks >= 3) await left.Task;
            await Between.PassAsync(context, server);
        });

        await using Leadership second =
            await CampaignAsync(CandidateBehind(between, TimeSpan.FromMinutes(2), waitTime: TimeSpan.FromMinutes(10)));

        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leadership_that_has_passed_on_is_not_taken_for_ones_own_where_the_session_has_the_lock_again()
    {
        ConsulServer server = await shared.Server;
        string key = $"{ConsulCoordinator.KeyOf(Election)}?flags={KeyFlags.Plain}";
        TaskCompletionSource passedOn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isTaken = false;
        await using Between between = await Between.StartAsync(async context =>
        {
            if (context.Request.Path == "/v1/txn") Volatile.Write(ref isTaken, true);
            if (context.Request.Method == "GET" && Volatile.Read(ref isTaken)) await passedOn.Task;
            await Between.PassAsync(context, server);
        });
        Leadership leadership = await CampaignAsync(CandidateBehind(between, TimeSpan.FromMinutes(10)));
        string own = await server.AskAsync(HttpMethod.Get, key, "", "Session");
        string other = await server.AskAsync(HttpMethod.Put, "/v1/session/create", """{"Name":"other","TTL":"60s"}""", "ID");

        foreach (string step in new[] { $"release={own}", $"acquire={other}", $"release={other}", $"acquire={own}" })
            (await server.AskAsync(HttpMethod.Put, $"{key}&{step}", "a")).ShouldStartWith("true");
        passedOn.SetResult();

        await LostAsync(leadership);
        leadership.LossReason.ShouldBe(LossReason.Removed);
    }

    [SkippableFact]
    public async Task A_limit_on_requests_is_a_failure_that_can_heal()
    {
        ConsulServer server = await shared.Server;
        int refused = 0;
        await using Between between = await Between.StartAsync(context =>
        {
            if (Interlocked.Increment(ref refused) > 2) return Between.PassAsync(context, server);
            context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            return Task.CompletedTask;
        });

        await using Leadership leadership = await CampaignAsync(CandidateBehind(between));

        refused.ShouldBeGreaterThan(2);
    }

    /// <summary>
    /// Consul's documentation asks this of its clients; the server here is a stand-in, because a real one goes back
    /// only when data is lost.
    /// </summary>
    [SkippableFact]
    public async Task An_index_that_has_gone_back_counts_for_nothing()
    {
        List<string?> asked = [];
        string[] indexes = ["1000", "5", "0", "0", "7"];
        TaskCompletionSource seenAll = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Between consul = await Between.StartAsync(async context =>
        {
            int number;
            lock (asked)
            {
                asked.Add(context.Request.Query["index"]);
                number = asked.Count;
            }

            if (number > indexes.Length)
            {
                seenAll.TrySetResult();
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
                return;
            }

            context.Response.Headers["X-Consul-Index"] = indexes[number - 1];
            context.Response.StatusCode = StatusCodes.Status404NotFound;
        });
        LeaderElection observer = CandidateBehind(consul);
        using CancellationTokenSource enough = new();
        Task observing = ObserveAsync();

        await seenAll.Task.WaitAsync(Deadline);
        await enough.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(observing);

        asked.ShouldBe([null, "1000", null, "1", null, "7"]);

        async Task ObserveAsync()
        {
            await foreach (LeaderInfo? _ in observer.ObserveAsync(enough.Token))
            {
            }
        }
    }

    private LeaderElection CandidateBehind(Between between, TimeSpan? lease = null, TimeSpan? waitTime = null) =>
        LeaderElection.CreateConsul(
            Election,
            new ConsulOptions
            {
                Addresses = { between.Address },
                SessionTtlMin = Lease,
                LockDelay = TimeSpan.Zero,
                AttemptTimeout = lease > Lease ? TimeSpan.FromSeconds(30) : TimeSpan.FromSeconds(1),
                WaitTime = waitTime ?? TimeSpan.FromSeconds(10),
            },
            new LeaderElectionOptions { CandidateId = "a", LeaseDuration = lease ?? Lease });

    private async Task<bool> HasSessionsAsync() =>
        (await (await shared.Server).AskAsync(HttpMethod.Get, "/v1/session/list")).Contains(Election, StringComparison.Ordinal);
}
