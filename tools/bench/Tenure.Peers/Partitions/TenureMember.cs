using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Tenure.Peers.Partitions;

/// <summary>A host with one member of a group. It shares no connection with the other members of its process.</summary>
internal sealed class TenureMember : IMember
{
    public const string Group = "orders";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly int _number;
    private readonly IHost _host;
    private Leadership? _latest;

    public TenureMember(HostSettings settings, int number)
    {
        _number = number;
        string database = $"{settings.Database};Application Name=member-{number}";
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        LogErrors(builder.Logging);
        builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(database)).AddSingleton(this);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection(
            Group, options => (options.CandidateId, options.LeaseDuration) = ($"{number}", MemberHost.Lease));
        if (settings.Platform == Platform.Postgres) election.UsePostgres(database);
        else election.UseEtcd(settings.Coordinator.Split(','));
        election.WithSqlFence(services => services.GetRequiredService<NpgsqlDataSource>())
            .RunForEachPartition<Work>(settings.Partitions, group => group.SettleTime = settings.SettleTime);
        _host = builder.Build();
    }

    /// <summary>The standard output is reserved for the reports.</summary>
    public static void LogErrors(ILoggingBuilder logging) => logging.SetMinimumLevel(LogLevel.Error)
        .AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace)
        .AddSimpleConsole(console => console.SingleLine = true);

    public async Task JoinAsync()
    {
        await _host.StartAsync();
        await foreach (GroupSnapshot group in _host.Services.GetRequiredKeyedService<PartitionGroup>(Group).ObserveAsync())
        {
            if (group.Members.Any(member => member.CandidateId == $"{_number}")) return;
        }
    }

    public async Task LeaveAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    public async Task WaitForRenewalAsync()
    {
        for (TimeSpan before = TimeSpan.MaxValue; _latest!.Remaining is var now && now <= before; before = now)
            await Task.Delay(PollInterval);
    }

    public void SendTraffic(TimeSpan interval, int[] partitions)
    {
    }

    private sealed class Work(TenureMember member) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            member._latest = leadership;
            MemberHost.Report(partition.Number, member._number, leadership.Token.Number, isStart: true);
            await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            MemberHost.Report(partition.Number, member._number, leadership.Token.Number, isStart: false);
        }
    }
}
