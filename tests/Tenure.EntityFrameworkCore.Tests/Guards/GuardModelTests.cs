using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Which tables a declaration guards, and what happens if it cannot be enforced.</summary>
public sealed class GuardModelTests
{
    private static readonly Dictionary<string, Action<ModelBuilder>> Models = new()
    {
        ["one table"] = model => model.Entity<Invoice>().WrittenOnlyByLeader("billing"),
        ["a table for each type"] = model => model.Entity<Invoice>().WrittenOnlyByGroup("billing", "Tenant").UseTptMappingStrategy(),
        ["a concrete type"] = model =>
        {
            model.Entity<Invoice>().UseTpcMappingStrategy().Ignore(invoice => invoice.Lines);
            model.Entity<Refund>().WrittenOnlyByLeader("billing");
        },
        ["split"] = model => model.Ignore<Refund>().Entity<Invoice>().WrittenOnlyByLeader("billing")
            .SplitToTable("Rest", table => table.Property(invoice => invoice.Tenant)),
        ["excluded"] = model => model.Entity<Invoice>().WrittenOnlyByLeader("billing").Ignore(invoice => invoice.Lines)
            .ToTable(table => table.ExcludeFromMigrations()),
        ["only a derived type"] = model => model.Entity<Refund>().WrittenOnlyByLeader("billing"),
        ["a view"] = model => model.Entity<Order>().ToView("orders").ToTable((string?)null).WrittenOnlyByLeader("billing"),
        ["no property"] = model => model.Entity<Invoice>().WrittenOnlyByGroup("billing", "Customer"),
        ["two settings"] = model => model.Entity<Invoice>().WrittenOnlyByLeader("a").WrittenOnlyByLeader("b", allowInserts: true),
        ["everything"] = model => model.Entity<Invoice>()
            .WrittenOnlyByLeader("a; b", allowInserts: true, new() { Table = "fences" })
            .WrittenOnlyByGroup("c", "Tenant", allowInserts: true, new() { Table = "fences" }),
    };

    [Theory]
    [InlineData("one table", "Invoice Line")]
    [InlineData("a table for each type", "Invoice Line Refund")]
    [InlineData("a concrete type", "Refund")]
    [InlineData("split", "Invoice Line Rest")]
    [InlineData("excluded", "")]
    public void A_declaration_guards_each_table_of_its_type(string model, string tables)
    {
        using Variant context = new(model, options => options.UseSqlite());
        context.Database.OpenConnection();

        context.Database.EnsureCreated();

        var guarded = context.Database.SqlQuery<string>($"SELECT DISTINCT tbl_name FROM sqlite_master WHERE type = 'trigger' ORDER BY 1");
        string.Join(' ', guarded).ShouldBe(tables);
    }

    [Theory]
    [InlineData("only a derived type", "Refund shares the table Invoice with Invoice")]
    [InlineData("a view", "Order has no table to guard")]
    [InlineData("no property", "Invoice has no property 'Customer'")]
    [InlineData("two settings", "the same allowInserts")]
    public void A_declaration_that_cannot_be_enforced_is_refused(string model, string error)
    {
        using Variant context = new(model, options => options.UseSqlite());

        Should.Throw<NotSupportedException>(() => context.Model).Message.ShouldContain(error);
    }

    [Fact]
    public void The_annotation_keeps_the_format_that_migrations_have_stored()
    {
        using Variant context = new("everything", options => options.UseSqlite());

        context.Model.FindEntityType(typeof(Invoice))!["Tenure:Guard"]
            .ShouldBe("group=c:Tenant; leader=a%3B%20b; inserts=anyone; fences=fences");
    }

    [Fact]
    public void A_declaration_alone_is_a_pending_change_and_a_rebuild_commits_with_its_guard()
    {
        using Variant before = new("none", options => options.UseSqlite()), after = new("one table", options => options.UseSqlite());
        using Archive archive = new(options => options.UseSqlite(), Archive.Plain);

        after.GetService<IMigrationsModelDiffer>().HasDifferences(Tables(before), Tables(after)).ShouldBeTrue();
        archive.GetService<IMigrator>().GenerateScript(Archive.Id(Archive.Guarded), Archive.Id(Archive.Rebuilt))
            .Split("COMMIT;").Single(transaction => transaction.Contains("DROP TABLE")).ShouldContain("CREATE TRIGGER");

        static IRelationalModel Tables(DbContext context) => context.GetService<IDesignTimeModel>().Model.GetRelationalModel();
    }

    [Fact]
    public async Task Options_without_an_election_must_use_table_guards()
    {
        await using SqliteConnection connection = new("Data Source=:memory:");
        await connection.OpenAsync();
        var options = new DbContextOptionsBuilder<Billing>().UseSqlite(connection).UseTableGuards().Options;
        await using Billing with = new(options), without = new(new DbContextOptionsBuilder<Billing>().UseSqlite(connection).Options);

        Should.Throw<InvalidOperationException>(() => without.Database.EnsureCreated()).Message.ShouldContain("UseTableGuards()");
        await with.Database.EnsureCreatedAsync();

        with.Add(new Invoice());
        (await Should.ThrowAsync<DbUpdateException>(with.SaveChangesAsync())).InnerException!.Message.ShouldContain("'billing'");
    }

    [Fact]
    public void An_applications_own_generator_is_wrapped_or_refused()
    {
        using Variant wrapped = new("one table", options => Replace(options).UseTableGuards()), late = new("one table", Replace);

        wrapped.Database.GenerateCreateScript().ShouldMatch("(?s)-- own.*CREATE TRIGGER");
        Should.Throw<NotSupportedException>(() => late.Model).Message.ShouldContain("Call UseTableGuards() after that");

        static DbContextOptionsBuilder Replace(DbContextOptionsBuilder options) =>
            options.UseSqlite().ReplaceService<IMigrationsSqlGenerator, OwnGenerator>();
    }

    [Fact]
    public void The_generator_of_a_plugin_that_is_added_later_is_wrapped()
    {
        using Variant context = new("one table", options =>
        {
            ((IDbContextOptionsBuilderInfrastructure)options.UseSqlite().UseTableGuards()).AddOrUpdateExtension(new Plugin());
            return options;
        });

        context.Database.GenerateCreateScript().ShouldMatch("(?s)-- own.*CREATE TRIGGER");
    }

    [Fact]
    public void An_internal_service_provider_of_the_application_is_refused()
    {
        using ServiceProvider own = new ServiceCollection().AddEntityFrameworkSqlite().BuildServiceProvider();
        DbContextOptions<Shop> options = new DbContextOptionsBuilder<Shop>().UseTableGuards().UseInternalServiceProvider(own).Options;

        Should.Throw<InvalidOperationException>(() => new Shop(options)).Message.ShouldContain("remove UseInternalServiceProvider");
    }

    [Theory]
    [InlineData("a table for each type")]
    [InlineData("split")]
    public void On_SQL_Server_a_guarded_table_gets_no_output_clause(string model)
    {
        using Variant context = new(model, options => options.UseSqlServer());

        context.Model.GetRelationalModel().Tables.ShouldAllBe(table => !table.IsSqlOutputClauseUsed());
        if (model == "split") context.Database.GenerateCreateScript().ShouldContain("TRIGGER tenure_Rest_guard ON [Rest]");
        else Should.Throw<NotSupportedException>(context.Database.GenerateCreateScript).Message.ShouldContain("partition column");
    }

    [Fact]
    public async Task A_host_does_not_start_until_the_database_has_the_declared_guard()
    {
        using TempFolder folder = new(inMemory: true);
        string file = $"Data Source={folder["billing.db"]};Pooling=false";
        await using Billing billing = new(new DbContextOptionsBuilder<Billing>().UseSqlite(file).UseTableGuards().Options);
        await billing.Database.EnsureCreatedAsync();
        await billing.Database.ExecuteSqlAsync($"DROP TRIGGER tenure_Line_delete");

        (await Should.ThrowAsync<Exception>(StartAsync(isGroup: true)))
            .Message.ShouldContain("The model of Billing declares a guard for Line, but");
        await billing.Database.CreateGuardsAsync();

        await StartAsync(isGroup: true);
        (await Should.ThrowAsync<Exception>(StartAsync(isGroup: false))).Message.ShouldContain("Declare it with WrittenOnlyByLeader");

        async Task StartAsync(bool isGroup)
        {
            using IHost host = Leader.Build("billing", election =>
            {
                election.FenceDbContext<Billing>().Services
                    .AddDbContextPool<Billing>(options => TestContext.AllowMany(options).UseSqlite(file));
                if (isGroup) election.RunForEachPartition<Reader>(count: 1);
                else election.RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
            });
            await host.StartAsync();
            await host.StopAsync();
        }
    }

    [Fact]
    public async Task A_tenants_database_without_the_guard_is_named_when_the_work_uses_it()
    {
        using TempFolder folder = new(inMemory: true);
        LineLog warnings = Leader.NewDependencyLog();
        using IHost host = Leader.Build("billing", election => election
            .FenceDbContext<Billing>(new() { PerTenant = true }).RunForEachPartition<Reader>(count: 1).Services
            .AddSingleton<ILoggerProvider>(warnings)
            .AddDbContextFactory<Billing>(options => options.UseSqlite($"Data Source={folder["acme.db"]};Pooling=false")));
        await using Billing billing = await host.Services.GetRequiredService<IDbContextFactory<Billing>>().CreateDbContextAsync();
        await billing.Database.EnsureCreatedAsync();
        await billing.Database.ExecuteSqlAsync($"DROP TRIGGER tenure_Line_delete");

        await host.StartAsync();

        await warnings.WaitForAsync("TableNotGuarded", "acme.db' lacks it");
        await host.StopAsync();
    }

    [Theory]
    [InlineData("Billing", "Names are case-sensitive")]
    [InlineData("neighbour", "that election has no fence")]
    [InlineData("misspelled", "Invoice has no property 'Tennant'")]
    public async Task A_host_does_not_start_with_a_declaration_that_would_refuse_its_work(string name, string message)
    {
        using IHost host = Leader.Build(name, election =>
        {
            election.Services.AddDbContextPool<Billing>(options => TestContext.AllowMany(options).UseSqlite())
                .AddDbContext<Misspelled>(options => options.UseNpgsql());
            if (name == "misspelled") election.FenceDbContext<Misspelled>();
            else election.FenceDbContext<Billing>();
            if (name == "neighbour") election.Services.AddLeaderElection("billing").UseInMemory().RunForEachPartition<Reader>(count: 1);
        });

        (await Should.ThrowAsync<Exception>(() => host.StartAsync())).Message.ShouldContain(message);
    }

    private sealed class Misspelled(DbContextOptions<Misspelled> options) : TestContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Invoice>().WrittenOnlyByGroup("misspelled", "Tennant");
    }

    private sealed class Reader(Billing billing) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            await billing.Set<Invoice>().CountAsync(lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    private sealed class Billing(DbContextOptions<Billing> options) : TestContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Invoice>().WrittenOnlyByGroup("billing", nameof(Invoice.Tenant));
        }
    }

    private sealed class Variant(string model, Func<DbContextOptionsBuilder, DbContextOptionsBuilder> configure) : TestContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            configure(optionsBuilder.UseTableGuards().EnableServiceProviderCaching(false));

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Invoice>();
            modelBuilder.Entity<Refund>();
            Models.GetValueOrDefault(model)?.Invoke(modelBuilder);
        }
    }

    private sealed class Plugin : IDbContextOptionsExtension
    {
        public DbContextOptionsExtensionInfo Info => new PluginInfo(this);

        public void ApplyServices(IServiceCollection services) => services.AddScoped<IMigrationsSqlGenerator, OwnGenerator>();

        public void Validate(IDbContextOptions options)
        {
        }
    }

    private sealed class PluginInfo(Plugin plugin) : DbContextOptionsExtensionInfo(plugin)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) => other is PluginInfo;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo)
        {
        }
    }

    private sealed class OwnGenerator(MigrationsSqlGeneratorDependencies dependencies, IRelationalAnnotationProvider annotations)
        : SqliteMigrationsSqlGenerator(dependencies, annotations)
    {
        protected override void Generate(MigrationOperation operation, IModel? model, MigrationCommandListBuilder builder) =>
            base.Generate(operation, model, builder.AppendLine("-- own"));
    }

    private class Invoice
    {
        public Guid Id { get; set; }

        public string? Tenant { get; set; }

        public int Total { get; set; }

        public List<Line> Lines { get; } = [];
    }

    private sealed class Refund : Invoice;

    [Owned]
    private sealed record Line(int Price);
}
