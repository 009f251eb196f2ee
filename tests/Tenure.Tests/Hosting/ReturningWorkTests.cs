using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Hosting;

/// <summary>Leader work that returns runs again, which surprises those who know hosted services.</summary>
public sealed class ReturningWorkTests
{
    [Theory]
    [InlineData(1, false, 1)]
    [InlineData(2, false, 1)]
    [InlineData(1, true, 0)]
    public async Task Work_that_repeats_causes_one_warning_unless_its_leadership_has_ended(int works, bool isDeposed, int warnings)
    {
        LineLog log = new();
        InMemoryElections elections = new();
        using IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddSingleton<ILoggerProvider>(log).AddSingleton(elections);
            for (int work = 0; work < works; work++) election.RunWhileLeader(WorkAsync);
        });

        await Eventually.IsTrueAsync("the work has ended three times", () => log.TextsOf("WorkEnded").Length >= 3);
        await host.StopAsync();

        log.Lines.Count(line => line is { Event.Name: "WorkRepeats", Level: LogLevel.Warning }).ShouldBe(warnings);

        async Task WorkAsync(Leadership leadership, CancellationToken lost)
        {
            if (!isDeposed) return;
            elections.Depose("work");
            await TestHost.IdleAsync(leadership, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
