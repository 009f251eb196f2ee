using System.Data.Common;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Tenure.Peers.Partitions;

namespace Tenure.Peers.Tenants;

/// <summary>What the members of a group of tenants do.</summary>
/// <param name="Hold">How long each work's first transaction takes. Without it, the work writes nothing.</param>
internal sealed record TenantWorkload(TimeSpan? Hold = null);

/// <summary>A web service whose tenants are named 0, 1, 2 and so on, or its gateway.</summary>
internal sealed class TenantMember : IMember
{
    public const int Gateway = -1;
    public const int PoolSize = 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly MeterListener Listener = new();
    private static readonly Lock Gate = new();
    private static long _failures;
    private static long _slowestStart;

    private readonly HostSettings _settings;
    private readonly int _number;
    private readonly WebApplication _app;
    private volatile string? _hanging;

    static TenantMember()
    {
        Listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == TenureDiagnostics.GroupFailures) listener.EnableMeasurementEvents(instrument);
        };
        Listener.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref _failures, count));
        Listener.Start();
    }

    public TenantMember(HostSettings settings, int number)
    {
        _settings = settings;
        _number = number;
        string url = $"http://127.0.0.1:{Port}";
        string database = $"{settings.Database};Application Name=member-{number};Maximum Pool Size={PoolSize}";
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(url);
        TenureMember.LogErrors(builder.Logging);
        builder.Services.AddRouting().AddSingleton(_ => NpgsqlDataSource.Create(database)).AddSingleton(this);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection(TenureMember.Group, options =>
        {
            options.CandidateId = $"{number}";
            options.LeaseDuration = MemberHost.Lease;
            options.Address = new Uri(url);
        });
        election.UsePostgres(database);
        if (number == Gateway) election.ObserveGroup();
        else
        {
            election.WithSqlFence(services => services.GetRequiredService<NpgsqlDataSource>())
                .RunForEachName<Work, Names>(group => group.SettleTime = settings.SettleTime);
        }

        election.ServeOwnerEndpoints();
        _app = builder.Build();
        _app.MapPost("/{tenant}", request => WriteAsync(Leadership.Current!, TimeSpan.Zero, request.RequestAborted))
            .RequireOwner("tenant");
    }

    /// <summary>The works, raises and reads of the list that have failed in this process.</summary>
    public static long Failures => Interlocked.Read(ref _failures);

    /// <summary>The milliseconds of the slowest first transaction that succeeded, with its wait for the pool.</summary>
    public static long SlowestStart => Interlocked.Read(ref _slowestStart);

    public int Port { get; } = Servers.FreePort();

    private PartitionGroup Group => _app.Services.GetRequiredService<PartitionGroup>();

    private NpgsqlDataSource Database => _app.Services.GetRequiredService<NpgsqlDataSource>();

    public async Task JoinAsync()
    {
        await _app.StartAsync();
        while (_number != Gateway && Group.Self is null) await Task.Delay(PollInterval);
    }

    public async Task LeaveAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    /// <summary>Lets a tenant of this member's fullest partition ignore its cancellation, and returns it.</summary>
    public int Hang()
    {
        IEnumerable<string> running = Enumerable.Range(0, _settings.Partitions).Select(tenant => $"{tenant}")
            .Where(name => Group.FindLeadership(name) is not null);
        _hanging = running.GroupBy(Group.Current!.PartitionOf).MaxBy(names => names.Count())!.First();
        return int.Parse(_hanging);
    }

    public Task WaitForRenewalAsync() => throw new NotSupportedException();

    public void SendTraffic(TimeSpan interval, int[] partitions)
    {
    }

    private Task WriteAsync(Leadership leadership, TimeSpan hold, CancellationToken cancellationToken)
    {
        SqlFence fence = _app.Services.GetRequiredService<SqlFence>();
        return fence.ExecuteAsync(Database, leadership.Token, InsertAsync, cancellationToken);

        async Task InsertAsync(DbConnection connection, DbTransaction transaction, CancellationToken token)
        {
            await using DbCommand insert = connection.CreateCommand();
            insert.CommandText = "INSERT INTO writes DEFAULT VALUES";
            await insert.ExecuteNonQueryAsync(token);
            await Task.Delay(hold, token);
        }
    }

    private sealed class Names(TenantMember member) : INameSource
    {
        public async Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken)
        {
            try
            {
                await using NpgsqlCommand list =
                    member.Database.CreateCommand("SELECT array_agg(n::text) FROM generate_series(0, $1 - 1) AS n");
                list.Parameters.AddWithValue(member._settings.Partitions);
                return (string[])(await list.ExecuteScalarAsync(cancellationToken))!;
            }
            catch
            {
                Interlocked.Increment(ref _failures);
                throw;
            }
        }
    }

    private sealed class Work(TenantMember member) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            if (member._settings.Tenants!.Hold is { } hold)
            {
                Stopwatch watch = Stopwatch.StartNew();
                await member.WriteAsync(leadership, hold, lost);
                lock (Gate) _slowestStart = Math.Max(_slowestStart, watch.ElapsedMilliseconds);
            }

            int tenant = int.Parse(partition.Name);
            MemberHost.Report(tenant, member._number, leadership.Token.Number, isStart: true);
            await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (partition.Name == member._hanging && leadership.Remaining > TimeSpan.Zero)
                await Task.Delay(PollInterval, CancellationToken.None);
            MemberHost.Report(tenant, member._number, leadership.Token.Number, isStart: false);
        }
    }
}
