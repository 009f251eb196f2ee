using System.Reflection;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A model with Tenure's tables and a fence. Its only migration is what <c>dotnet ef</c> would scaffold for it.</summary>
internal sealed class Store(DbContextOptions<Store> options) : TestContext(options)
{
    public DbSet<Report> Reports => Set<Report>();

    public static DbContextOptionsBuilder WithMigration(DbContextOptionsBuilder options) =>
        options.ReplaceService<IMigrationsAssembly, History>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.HasTenureTables(new() { Fences = ["report"], GrantTo = "app" });

    private sealed class History(ICurrentDbContext current) : IMigrationsAssembly
    {
        /// <summary>EF Core 11 has this member.</summary>
        public void AddMigrations(Assembly assembly) => throw new NotSupportedException();

        public IReadOnlyDictionary<string, TypeInfo> Migrations =>
            new Dictionary<string, TypeInfo> { ["20260101000000_Initial"] = typeof(Initial).GetTypeInfo() };

        public ModelSnapshot? ModelSnapshot => null;

        public Assembly Assembly => typeof(History).Assembly;

        public string FindMigrationId(string nameOrId) => nameOrId;

        public Migration CreateMigration(TypeInfo migrationClass, string activeProvider) => new Initial(current.Context);
    }

    [Migration("20260101000000_Initial")]
    private sealed class Initial(DbContext context) : Migration
    {
        public override IModel TargetModel => context.GetService<IDesignTimeModel>().Model;

        protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Operations.AddRange(
            context.GetService<IMigrationsModelDiffer>().GetDifferences(source: null, TargetModel.GetRelationalModel()));
    }
}
