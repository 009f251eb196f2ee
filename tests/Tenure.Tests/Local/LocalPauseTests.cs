using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;

namespace Tenure.Tests.Local;

public sealed class LocalPauseTests
{
    [Fact]
    public async Task A_former_leader_restores_the_pause_of_a_record_that_was_lost()
    {
        using TempFolder folder = new(inMemory: true);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("job").UseLocal(folder.FullName);
        using IHost host = builder.Build();
        LeaderElection election = host.Services.Election("job");
        SingleJob job = new(election, new() { Expression = "@daily" }, TimeProvider.System);
        ScheduledJob controls = new(election);
        await using Leadership leadership = await election.CampaignAsync();
        Task running = job.Runner.RunAsync(leadership, (run, _) => run.Work.ExecuteAsync(_ => Task.CompletedTask), default);
        await Eventually.HasAsync("the job's record", controls.GetStatusAsync);
        await controls.PauseAsync();
        await Eventually.IsTrueAsync("the leader knows of the pause", () => job.Runner.Remembered is { IsPaused: true });
        await leadership.ResignAsync();
        await running;

        Directory.Delete(Directory.GetDirectories(folder.FullName, "job.schedule*").Single(), recursive: true);

        await job.TakePartAsync(
            () => Eventually.IsTrueAsync("the pause is back", IsPausedAsync), CancellationToken.None);

        async Task<bool> IsPausedAsync(CancellationToken end) =>
            await controls.GetStatusAsync(end) is { IsPaused: true };
    }
}
