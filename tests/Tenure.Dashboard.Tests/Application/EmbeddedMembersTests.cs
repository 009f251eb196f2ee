using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The dashboard of replicas that are an embedded cluster.</summary>
[Collection(nameof(Browser))]
public sealed class EmbeddedMembersTests(Browser browser)
{
    [SkippableFact]
    public async Task The_page_lists_the_members_and_how_many_more_may_fail()
    {
        IBrowser chromium = await browser.StartAsync();
        using TempFolder folder = new(inMemory: true);
        using PortLease a = PortLease.Take(), b = PortLease.Take(), c = PortLease.Take();
        await using EmbeddedNode second = new(Member("b", new())), third = new(Member("<c>", new()));
        await Task.WhenAll(second.StartAsync(), third.StartAsync());
        await using Replica web = await Replica.StartAsync(builder => builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseEmbedded(options => Member("a", options)))
            .AddJob<IServiceProvider>("digest", "@daily", Replica.Succeed));
        await using OpenPage open = await OpenPage.OpenAsync(chromium, web.Url);

        await open.PollAsync("#embedded-note", "1 more may fail");
        await open.PollAsync("#embedded-rows", "leader");
        await open.PollAsync("#embedded-rows", $"<c>127.0.0.1:{c.Number}");
        await PageTests.ShouldBeAccessibleAsync(open);

        await third.DisposeAsync();
        await open.PollAsync("#embedded-rows", "does not respond");
        await open.PollAsync("#embedded-note", "no more may fail");

        EmbeddedOptions Member(string name, EmbeddedOptions options)
        {
            (options.Name, options.DataDirectory, options.Elections) = (name, folder[name.Trim('<', '>')], EmbeddedElections.OnStore);
            options.ElectionTimeout = TimeSpan.FromSeconds(2);
            (options.Peers["a"], options.Peers["b"], options.Peers["<c>"]) =
                ($"127.0.0.1:{a.Number}", $"127.0.0.1:{b.Number}", $"127.0.0.1:{c.Number}");
            return options;
        }
    }
}
