using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Hosting;

public sealed class ReturningWorkTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Work_that_returns_keeps_the_leadership_and_runs_again_only_in_the_next_one(int works)
    {
        LineLog log = new();
        InMemoryElections elections = new();
        int runs = 0;
        using IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddSingleton<ILoggerProvider>(log).AddSingleton(elections);
            election.Configure(options => options.RenewInterval = TimeSpan.FromMilliseconds(50));
            for (int work = 0; work < works; work++) election.RunWhileLeader((_, _) => Task.FromResult(Interlocked.Increment(ref runs)));
        });
        await Eventually.IsTrueAsync("the works have returned", () => log.TextsOf("WorkEnded").Length == 1);
        Leadership first = host.Services.Election("work").Health.Leadership.ShouldNotBeNull();
        TimeSpan least = first.Remaining;
        await Eventually.IsTrueAsync("the lease is renewed", () => first.Remaining is var left && least < (least = left));
        runs.ShouldBe(works);

        elections.Depose("work");

        await Eventually.IsTrueAsync("they have returned again", () => log.TextsOf("WorkEnded").Length == 2);
        runs.ShouldBe(2 * works);
        await host.StopAsync();
    }
}
