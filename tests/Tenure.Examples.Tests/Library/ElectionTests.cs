using System.Text;
using Tenure;

namespace Tenure.Examples.Tests;

public sealed class ElectionTests : FolderExampleHost
{
    [Fact]
    public async Task The_leader_writes_a_fenced_price_and_steps_down()
    {
        string[] args = [$"--urls={Url}", "--Logging:LogLevel:Default=Error", "--hostBuilder:reloadConfigOnChange=false"];
        using CancellationTokenSource stop = new();
        await RunProgramAsync(["provision", "true", .. args], stop.Token);
        Task program = Task.Factory.StartNew(() => RunProgramAsync(args, stop.Token), TaskCreationOptions.LongRunning).Unwrap();
        try
        {
            await RespondsAsync("/leader", """200 {"isLeader":true""");
            await Eventually.IsTrueAsync("there is a price", async _ => await RequestAsync("/price") is ['2', '0', '0', ' ', _, ..]);
            (await RequestAsync("/step-down", method: HttpMethod.Post)).ShouldStartWith("200");
        }
        finally
        {
            await stop.CancelAsync();
            await program;
        }
    }

    private static async Task RunProgramAsync(string[] args, CancellationToken stop)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddLeaderElection("prices")
            .UseLocal("elections")   // or another backend
            .WithFence<FencedObject>()
            .RunWhileLeader<PriceFeed>()
            .ServeLeaderEndpoints();
        builder.Services.AddSingleton(services => new FencedObject(Latest(services)));
        builder.Services.AddHostedService<ChangeLog>();

        var app = builder.Build();
        if (args is ["provision", ..])
        {
            await FencedObject.ProvisionAsync(Latest(app.Services), "prices");
            return;
        }

        stop.Register(app.Lifetime.StopApplication);
        app.MapGet("/leader", (ILeaderStatus status) => new { status.IsLeader, status.Leader?.CandidateId });
        app.MapGet("/price", async (FencedObject price) => Encoding.UTF8.GetString(await price.ReadAsync() ?? []));
        app.MapPost("/step-down", (ILeaderStatus status) => status.StepDownAsync()).RequireLeader();
        app.Run();
    }

    static IVersionedObject Latest(IServiceProvider services) =>
        services.GetRequiredService<ILeaderElection>().OpenRecord("latest");

    sealed class PriceFeed(FencedObject price) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            while (true)
            {
                await price.WriteAsync(Encoding.UTF8.GetBytes($"{Random.Shared.Next(100)}"), leadership.Token, lost);
                await Task.Delay(TimeSpan.FromSeconds(5), lost);
            }
        }
    }

    sealed class ChangeLog(ILeaderStatus status, ILogger<ChangeLog> logger) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (LeaderState state in status.WatchAsync(stoppingToken))
                logger.LogInformation("Leader: {Leader}, here: {IsLeader}", state.Leader?.CandidateId, state.IsLeader);
        }
    }
}
