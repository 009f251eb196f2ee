using System.Data.Common;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.Hosting;
using Npgsql;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Contexts in the work of partitions.</summary>
public sealed class GroupTests(PostgresDatabase postgres, MySqlDatabase mysql, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<MySqlDatabase>, IClassFixture<SqliteDatabase>
{
    private static readonly string[] Names = ["acme", "Acme/eu "];

    private readonly string _group = $"group-{Guid.NewGuid():n}";

    [SkippableFact]
    public async Task The_example_of_the_manual_relays_the_messages_of_each_tenant()
    {
        await postgres.ResetAsync();
        await using Shop shop = postgres.Open();
        await using NpgsqlDataSource source = NpgsqlDataSource.Create($"{shop.Database.GetConnectionString()};Database=outbox");
        await using OutboxContext context = new(new DbContextOptionsBuilder<OutboxContext>().UseNpgsql(source.ConnectionString).Options);
        await context.Database.EnsureCreatedAsync();
        await context.ProvisionGroupAsync("outbox");
        context.AddRange(Names.Append("unlisted").Select(name => new Message { Tenant = name }));
        await context.SaveChangesAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(source).AddDbContext<OutboxContext>(options => options.UseNpgsql(source));

        builder.Services.AddLeaderElection("outbox")
            .UsePostgres()
            .FenceDbContext<OutboxContext>()
            .RunForEachName<TenantRelay, Tenants>();

        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("both are relayed", async token => await context.Shipments.CountAsync(token) == 2);
        await host.StopAsync();
        (await context.Outbox.AsNoTracking().SingleAsync(message => !message.IsRelayed)).Tenant.ShouldBe("unlisted");
    }

    [SkippableTheory]
    [InlineData("postgres")]
    [InlineData("mysql")]
    [InlineData("sqlite")]
    public async Task A_context_is_refused_only_in_the_partition_that_has_a_new_owner(string kind)
    {
        Database database = kind == "postgres" ? postgres : kind == "mysql" ? mysql : sqlite;
        await database.ResetAsync();
        await using Shop admin = database.Open();
        await admin.ProvisionGroupAsync(_group);
        TaskCompletionSource takenOver = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Channel<FencingToken> started = Channel.CreateUnbounded<FencingToken>();
        Channel<Exception?> written = Channel.CreateUnbounded<Exception?>();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContextPool<Shop>(options => database.Configure(options));
        builder.Services.AddLeaderElection("lock").UseInMemory().WithFence(_ => new MemoryFence("lock"));
        builder.Services.AddLeaderElection(_group).RunForEachPartition(2, WorkAsync).FenceDbContext<Shop>().UseInMemory();
        using IHost host = builder.Build();
        await host.StartAsync();

        FencingToken moved = (await TakeTwoAsync(started)).Single(token => token.Scope == $"{_group}/0");
        await admin.Database.OpenConnectionAsync();
        await SqlFence.ForGroup(_group).RaiseAsync(
            admin.Database.GetDbConnection(), [FencingToken.Create(moved.Scope, moved.Number + 1, "b")]);
        takenOver.SetResult();

        (await TakeTwoAsync(written)).OfType<Exception>().ShouldHaveSingleItem().ShouldBeOfType<FenceRefusedException>();
        (await database.ReadAsync()).ShouldBe(["seed", "1"]);
        await host.StopAsync();

        async Task WorkAsync(IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost)
        {
            started.Writer.TryWrite(leadership.Token);
            await takenOver.Task.WaitAsync(lost);
            // A lock of another election must not take the place of the partition's leadership.
            await using (await services.GetRequiredKeyedService<ILeaderElection>("lock").CampaignAsync(lost))
                written.Writer.TryWrite(
                    await Record.ExceptionAsync(() => services.GetRequiredService<Shop>().AddOrderAsync(partition.Name)));
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    [Fact]
    public async Task A_task_of_a_failed_work_cannot_write_through_the_context_of_a_restart_with_the_same_token()
    {
        await sqlite.ResetAsync();
        await using Shop admin = sqlite.Open();
        await admin.ProvisionGroupAsync(_group);
        Channel<(Leadership, Shop)> calls = Channel.CreateUnbounded<(Leadership, Shop)>();
        OpenRequests? request = null;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(options => sqlite.Configure(options));
        builder.Services.AddLeaderElection(_group).UseInMemory().FenceDbContext<Shop>()
            .RunForEachPartition(1, WorkAsync, group => group.SettleTime = TimeSpan.Zero);
        using IHost host = builder.Build();
        await host.StartAsync();
        (Leadership Leadership, Shop Shop)[] both = await TakeTwoAsync(calls);

        using (both[0].Leadership.Enter())
            await Should.ThrowAsync<FenceRefusedException>(() => both[1].Shop.AddOrderAsync("stale"));
        both[1].Shop.ChangeTracker.Clear();
        using (request!.Leadership.Enter()) await both[1].Shop.AddOrderAsync("request");

        (await sqlite.ReadAsync()).ShouldBe(["seed", "request"]);
        request.Leave();
        await host.StopAsync();

        Task WorkAsync(IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost)
        {
            calls.Writer.TryWrite((leadership, services.GetRequiredService<Shop>()));
            if (request is not null) return Task.Delay(Timeout.Infinite, lost);
            request = partition.Run!.TryEnter(Eventually.Deadline);
            throw new FormatException();
        }
    }

    [Fact]
    public async Task A_host_without_the_groups_fence_names_the_migration()
    {
        await sqlite.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(options => sqlite.Configure(options));
        builder.Services.AddLeaderElection(_group).UseInMemory().FenceDbContext<Shop>()
            .RunForEachPartition(1, (_, _, _, _) => Task.CompletedTask);
        using IHost host = builder.Build();

        (await Should.ThrowAsync<FenceException>(() => host.StartAsync())).Message.ShouldContain($"CreateGroupFence(\"{_group}\")");
    }

    [Fact]
    public async Task The_migration_creates_the_fence()
    {
        await using MigratedContext context = new();
        await context.Database.OpenConnectionAsync();

        await context.Database.MigrateAsync();

        DbConnection connection = context.Database.GetDbConnection();
        (await SqlFence.ForGroup("outbox").GetStatusAsync(connection)).Highest.ShouldBeNull();
    }

    private static async Task<T[]> TakeTwoAsync<T>(Channel<T> channel)
    {
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        return [await channel.Reader.ReadAsync(deadline.Token), await channel.Reader.ReadAsync(deadline.Token)];
    }

    sealed class TenantRelay(OutboxContext context) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
            while (await timer.WaitForNextTickAsync(lost))
            {
                var pending = context.Outbox.Where(message => message.Tenant == partition.Name && !message.IsRelayed);
                foreach (Message message in await pending.OrderBy(message => message.Id).Take(100).ToListAsync(lost))
                {
                    context.Shipments.Add(new Shipment { MessageId = message.Id });
                    message.IsRelayed = true;
                }

                await context.SaveChangesAsync(lost);
                context.ChangeTracker.Clear();
            }
        }
    }

    private sealed class Tenants : INameSource
    {
        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) => Task.FromResult<IEnumerable<string>>(Names);
    }

    private sealed class OutboxContext(DbContextOptions<OutboxContext> options) : TestContext(options)
    {
        public DbSet<Message> Outbox => Set<Message>();

        public DbSet<Shipment> Shipments => Set<Shipment>();
    }

    private sealed class Message
    {
        public int Id { get; set; }

        public required string Tenant { get; set; }

        public bool IsRelayed { get; set; }
    }

    private sealed class Shipment
    {
        public int Id { get; set; }

        public int MessageId { get; set; }
    }

    private sealed class MigratedContext() : TestContext(new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:").Options);

    [DbContext(typeof(MigratedContext))]
    [Migration("20260101000000_AddGroupFence")]
    private sealed class AddGroupFence : Migration
    {
        protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.CreateGroupFence("outbox");
    }
}
