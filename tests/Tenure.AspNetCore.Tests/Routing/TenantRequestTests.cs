using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure.AspNetCore.Tests;

/// <summary>Requests for a tenant that fails, is set aside, or is not in every list.</summary>
public sealed class TenantRequestTests : RoutedHosts
{
    [Fact]
    public async Task A_tenant_whose_work_always_throws_has_all_requests_served()
    {
        int starts = 0;
        await StartAsync(new("owner") { Work = _ => throw new IOException($"{Interlocked.Increment(ref starts)}") });
        WebApplication gateway = await StartAsync(new("gateway"));
        Task<(HttpStatusCode, string)> slow = PostAsync(gateway, "acme?slow");
        await Eventually.IsTrueAsync("the long request has begun", () => Served == 1);

        // Neither the restarts nor the other requests wait for the long one.
        await SendDuringRestartsAsync();
        Released.SetResult();
        (await slow).ShouldBe((HttpStatusCode.OK, "owner 0"));
        await SendDuringRestartsAsync();

        Task SendDuringRestartsAsync()
        {
            int before = Volatile.Read(ref starts);
            return Eventually.IsTrueAsync("the work has restarted twice", async _ =>
            {
                var responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => PostAsync(gateway)));
                responses.Distinct().ShouldBe([(HttpStatusCode.OK, "owner 0")]);
                return Volatile.Read(ref starts) >= before + 2;
            });
        }
    }

    [Fact]
    public async Task A_name_that_only_another_member_lists_gets_503()
    {
        string[] added = [.. Enumerable.Range(0, 40).Select(number => $"new{number}")];
        WebApplication ahead = await StartAsync(new("ahead") { Names = added });
        await Eventually.IsTrueAsync("it has joined", () => Group(ahead).Self is not null);
        WebApplication behind = await StartAsync(new("behind") { Timeout = TimeSpan.FromMilliseconds(300) });
        string name = await Eventually.HasAsync("it owns a partition", _ => Task.FromResult(FindOwnName(behind)));

        added[0] = name;
        Group(ahead).Member!.Names!.Refresh();

        await Eventually.IsTrueAsync("the owner has the other member's report", () =>
            Group(behind).Names!.MayBeListed(name, Group(behind).Current!.State, Group(behind).Self!.Seat));
        (await PostAsync(behind, name)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
    }

    [Fact]
    public async Task An_unknown_name_causes_no_write_to_the_coordination_service()
    {
        WebApplication owner = await StartOwnerAsync(new("owner"));
        NamesDocument record = NamesOf(owner);
        NamesState before = (await record.ReadAsync(default)).State;

        (await PostAsync(owner, "unknown")).Status.ShouldBe(HttpStatusCode.NotFound);

        (await record.ReadAsync(default)).State.Refreshes.ShouldBe(before.Refreshes);
    }

    [Fact]
    public async Task A_name_that_is_set_aside_gets_503_at_once_until_it_is_released()
    {
        WebApplication gateway = await StartAsync(new("gateway"));
        long tomorrow = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        Suspect suspect = new(NameId.Of("acme"), Crashes: 4, CrashedOn: 1, Blames: 2, Until: tomorrow);
        await NamesOf(gateway).UpdateAsync(seen => seen.State.Next(date: 0) with { Suspects = [suspect] }, default);
        await StartOwnerAsync(new("owner") { Names = ["other", "acme"], Timeout = TimeSpan.FromSeconds(5) });

        (HttpStatusCode status, string body) = await PostAsync(gateway);

        status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        body.ShouldContain("the name is set aside");
        await Group(gateway).ReleaseAsync("acme");
        await Eventually.IsTrueAsync("it is served", async _ => (await PostAsync(gateway)).Body == "owner 0");
    }

    private static NamesDocument NamesOf(WebApplication host) =>
        new(host.Services.GetRequiredService<ILeaderElection>());

    private static string? FindOwnName(WebApplication member) => Enumerable.Range(0, 100)
        .Select(number => $"late{number}")
        .FirstOrDefault(name => Group(member).Current?.OwnerOf(name)?.Address == member.Address());
}
