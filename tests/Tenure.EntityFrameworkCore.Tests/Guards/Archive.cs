using System.Reflection;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>An application in six versions. Its migrations are the differences of their models, as <c>dotnet ef</c> finds them.</summary>
internal sealed class Archive(Action<DbContextOptionsBuilder> configure, int version) : TestContext
{
    public const int Plain = 1, Guarded = 2, Rebuilt = 3, Renamed = 4, Extended = 5, Unguarded = 6;

    /// <summary>An alternative to <see cref="Unguarded"/>, without a migration: it adds a writer.</summary>
    public const int Shared = 7;

    private int Version => version;

    public static string Id(int version) => $"2026010100000{version}_V{version}";

    public static string TableIn(int version) => version < Renamed ? "report" : "summary";

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => configure(optionsBuilder.UseTableGuards()
        .ReplaceService<IModelCacheKeyFactory, ModelOfVersion>().ReplaceService<IMigrationsAssembly, History>());

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var report = modelBuilder.Entity<Report>().ToTable(TableIn(version));
        report.HasKey(row => row.Id).HasName("pk_report");
        report.Property(row => row.Id).ValueGeneratedNever();
        report.Property(row => row.Tenant).HasColumnName("tenant").HasMaxLength(version < Rebuilt ? 20 : 30).IsRequired(version >= Rebuilt);
        report.HasData(new Report { Id = 1, Tenant = $"v{version}" });
        if (version >= Extended) report.Property<int?>("Pages");
        if (version == Shared) report.WrittenOnlyByLeader("cleanup");
        if (version is not (Plain or Unguarded))
            report.WrittenOnlyByLeader("archive").WrittenOnlyByGroup("tenants", "Tenant");
    }

    public IModel? ModelOf(int other)
    {
        using Archive archive = new(configure, other);
        return other == 0 ? null : archive.GetService<IDesignTimeModel>().Model;
    }

    public IReadOnlyList<MigrationOperation> Diff(int from, int to) => this.GetService<IMigrationsModelDiffer>()
        .GetDifferences(ModelOf(from)?.GetRelationalModel(), ModelOf(to)?.GetRelationalModel());

    private sealed class Report
    {
        public int Id { get; set; }

        public string? Tenant { get; set; }
    }

    private sealed class ModelOfVersion : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((Archive)context).Version, designTime);
    }

    private sealed class History(ICurrentDbContext current) : IMigrationsAssembly
    {
        /// <summary>EF Core 11 has this member.</summary>
        public void AddMigrations(Assembly assembly) => throw new NotSupportedException();

        private static readonly Type[] Steps = [typeof(V1), typeof(V2), typeof(V3), typeof(V4), typeof(V5), typeof(V6)];

        public IReadOnlyDictionary<string, TypeInfo> Migrations =>
            Steps.Index().ToDictionary(step => Id(step.Index + 1), step => step.Item.GetTypeInfo());

        public ModelSnapshot? ModelSnapshot => null;

        public Assembly Assembly => typeof(History).Assembly;

        public string FindMigrationId(string nameOrId) => nameOrId;

        public Migration CreateMigration(TypeInfo migrationClass, string activeProvider) =>
            (Migration)Activator.CreateInstance(migrationClass, current.Context)!;
    }

    private abstract class Step(Archive archive, int version) : Migration
    {
        public override IModel TargetModel => archive.ModelOf(version)!;

        protected override void Up(MigrationBuilder migrationBuilder) =>
            migrationBuilder.Operations.AddRange(archive.Diff(version - 1, version));

        protected override void Down(MigrationBuilder migrationBuilder) =>
            migrationBuilder.Operations.AddRange(archive.Diff(version, version - 1));
    }

    [Migration("20260101000001_V1")]
    private sealed class V1(Archive archive) : Step(archive, 1);

    [Migration("20260101000002_V2")]
    private sealed class V2(Archive archive) : Step(archive, 2);

    [Migration("20260101000003_V3")]
    private sealed class V3(Archive archive) : Step(archive, 3);

    [Migration("20260101000004_V4")]
    private sealed class V4(Archive archive) : Step(archive, 4);

    [Migration("20260101000005_V5")]
    private sealed class V5(Archive archive) : Step(archive, 5);

    [Migration("20260101000006_V6")]
    private sealed class V6(Archive archive) : Step(archive, 6);
}
