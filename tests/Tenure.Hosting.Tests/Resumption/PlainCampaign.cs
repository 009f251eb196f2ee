using System.Data.Common;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>Leader work without Tenure's hosting, as <c>tenure run</c> does it.</summary>
internal sealed class PlainCampaign(ReplicaSettings settings, Clerk clerk, IServiceProvider services) : BackgroundService
{
    public const string StandsBy = "This candidate waits for";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        LeaderElectionOptions options = new();
        settings.Configure(options);
        EtcdOptions etcd = new();
        settings.Configure(etcd);
        using LeaderElection election = LeaderElection.CreateEtcd(settings.Name, etcd, options);
        _ = ReportAsync(election, stoppingToken);
        while (true)
        {
            await using Leadership leadership = await election.CampaignAsync(stoppingToken);
            using CancellationTokenSource lost = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stoppingToken);
            using IDisposable current = leadership.Enter();
            await using DbConnection connection = await services.GetRequiredService<DbDataSource>().OpenConnectionAsync(stoppingToken);
            await services.GetRequiredService<SqlFence>().RaiseAsync(connection, leadership.Token, stoppingToken);
            await clerk.WriteEachPeriodAsync(services, leadership, lost.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReportAsync(LeaderElection election, CancellationToken stopping)
    {
        LeaderInfo? other =
            await election.ObserveAsync(stopping).FirstAsync(leader => leader is not null && leader.CandidateId != settings.Id, stopping);
        Console.WriteLine($"{StandsBy} '{other!.CandidateId}'.");
    }
}
