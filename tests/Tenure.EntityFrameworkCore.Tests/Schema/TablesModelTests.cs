using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>When a model with <c>HasTenureTables</c> needs a migration, and what that contains.</summary>
public sealed class TablesModelTests
{
    private static readonly TenureTables Unusual = new()
    {
        Fences = ["a; fence=b"],
        Groups = ["c%"],
        GrantTo = "d=e",
        FenceTable = "f.g",
        ElectionTable = "h; i",
        ElectionSchema = "j k",
    };

    [Fact]
    public void The_migration_has_the_script_as_text_and_its_reverse_removes_nothing()
    {
        using Declaring without = new(_ => { }), with = new(model => model.HasTenureTables(Unusual));

        Differences(without, with).ShouldHaveSingleItem().ShouldBeOfType<SqlOperation>().Sql
            .ShouldBe(Unusual.Script(SqlDialect.PostgreSql));
        Differences(with, without).ShouldBeEmpty();
    }

    /// <summary>Users keep these texts in their model snapshots.</summary>
    [Theory]
    [InlineData("version=1; schema; elections; fences=tenure_fence; fence=a; fence=b; group=c; grant=app", false)]
    [InlineData("version=1; schema; elections; fences=tenure_fence; fence=a; fence=b; fence=gone; group=c; grant=app", false)]
    [InlineData("version=1; schema; elections; fences=tenure_fence; fence=a; group=c; grant=app", true)]
    [InlineData("version=1; schema; elections; fences=tenure_fence; fence=a; fence=b; group=c; grant=other", true)]
    [InlineData("version=1; schema=jobs; elections; fences=tenure_fence; fence=a; fence=b; group=c; grant=app", true)]
    [InlineData("version=0; schema; elections; fences=tenure_fence; fence=a; fence=b; group=c; grant=app", true)]
    public void Only_an_addition_needs_a_migration(string snapshot, bool needsMigration)
    {
        using Declaring before = new(model => model.HasAnnotation("Tenure:Tables", snapshot));
        using Declaring now = new(model => model.HasTenureTables(new() { Fences = ["b", "a"], Groups = ["c"], GrantTo = "app" }));

        Differences(before, now).Count.ShouldBe(needsMigration ? 1 : 0);
        now.GetService<IMigrationsModelDiffer>().HasDifferences(before.Relational, now.Relational).ShouldBe(needsMigration);
    }

    [Fact]
    public async Task A_guard_adds_its_fence_to_the_tables()
    {
        await using Declaring context = new(
            model => model.HasTenureTables().Entity<Report>().WrittenOnlyByLeader("report"),
            options => options.UseSqlite("Data Source=:memory:").UseTableGuards());
        await context.Database.OpenConnectionAsync();

        await context.Database.EnsureCreatedAsync();

        (await context.Database.SqlQuery<string>($"SELECT scope FROM tenure_fence UNION SELECT name FROM tenure_record").ToListAsync())
            .ShouldBe(["report"]);
    }

    [Fact]
    public async Task A_test_can_use_SQLite_although_the_model_names_a_user_and_a_schema()
    {
        await using Declaring context = new(
            model => model.HasTenureTables(new() { Fences = ["report"], GrantTo = "app", ElectionSchema = "jobs" }),
            options => options.UseSqlite("Data Source=:memory:").UseTableGuards());
        await context.Database.OpenConnectionAsync();

        await context.Database.EnsureCreatedAsync();

        (await context.Database.SqlQuery<string>($"SELECT scope FROM tenure_fence").ToListAsync()).ShouldBe(["report"]);
    }

    [Fact]
    public async Task A_test_can_use_a_database_in_memory()
    {
        await using Declaring context = new(
            model => model.HasTenureTables(Unusual), options => options.UseInMemoryDatabase($"{Guid.NewGuid()}").UseTableGuards());

        (await context.Database.EnsureCreatedAsync()).ShouldBeTrue();
    }

    [Fact]
    public void A_model_whose_migrations_would_lack_a_table_or_a_fence_is_refused()
    {
        using Declaring plain = new(model => model.HasTenureTables(), options => options.UseNpgsql());
        using Declaring twice = new(model => model.HasTenureTables().HasTenureTables(Unusual));

        Should.Throw<InvalidOperationException>(() => plain.Model).Message.ShouldMatch(@"or UseTableGuards\(\).*without guards");
        Should.Throw<InvalidOperationException>(() => twice.Model).Message.ShouldContain("name all fences in one call");
    }

    private static IReadOnlyList<MigrationOperation> Differences(Declaring source, Declaring target) =>
        target.GetService<IMigrationsModelDiffer>().GetDifferences(source.Relational, target.Relational);

    private sealed class Declaring(Action<ModelBuilder> declare, Action<DbContextOptionsBuilder>? configure = null) : TestContext
    {
        public IRelationalModel Relational => this.GetService<IDesignTimeModel>().Model.GetRelationalModel();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder)
        {
            optionsBuilder.ReplaceService<IModelCacheKeyFactory, ModelOfInstance>();
            if (configure is null) optionsBuilder.UseNpgsql().UseTableGuards();
            else configure(optionsBuilder);
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder) => declare(modelBuilder);
    }

    private sealed class ModelOfInstance : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (context.ContextId.InstanceId, designTime);
    }
}
