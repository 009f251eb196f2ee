using System.Reflection;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum GuardWriters { Leader, TwoLeaders, LeaderAndGroup }

/// <summary>One version of a guarded table. There are few, so EF Core's cache keeps their models.</summary>
internal sealed record Shape(GuardWriters Writers, bool AllowsInserts)
{
    /// <summary>SQLite rebuilds the table for this change, and on PostgreSQL a group's guard blocks it.</summary>
    public bool IsWidened { get; init; }

    public bool IsRenamed { get; init; }

    /// <summary>A unique index, which PostgreSQL builds concurrently, and so outside the transaction.</summary>
    public bool HasIndex { get; init; }

    public string Table => IsRenamed ? "packets" : "parcels";
}

/// <summary>A module with two migrations, which are the differences of the models of a deployment.</summary>
internal sealed class Depot(Action<DbContextOptionsBuilder> configure, Deployment deployment, Shape shape) : TestContext
{
    public const string Election = "depot";
    public const string OtherElection = "dispatch";
    public const string FirstMigration = "20260101000001_Create";
    private const string SecondMigration = "20260101000002_Change";

    private Shape Shape => shape;

    private Deployment Deployment => deployment;

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => configure(optionsBuilder
        .UseTableGuards()
        .ReplaceService<IModelCacheKeyFactory, ModelOfShape>()
        .ReplaceService<IMigrationsAssembly, History>());

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var parcel = modelBuilder.Entity("Parcel").ToTable(shape.Table);
        parcel.Property<int>("id").ValueGeneratedNever();
        parcel.HasKey("id").HasName("pk_parcel");
        parcel.Property<string>("tenant").HasMaxLength(shape.IsWidened ? 30 : 20).IsRequired(!shape.IsWidened);
        if (shape.HasIndex) parcel.HasIndex("tenant").IsUnique().IsCreatedConcurrently();
        parcel.WrittenOnlyByLeader(Election, shape.AllowsInserts);
        if (shape.Writers == GuardWriters.TwoLeaders) parcel.WrittenOnlyByLeader(OtherElection, shape.AllowsInserts);
        if (shape.Writers == GuardWriters.LeaderAndGroup)
            parcel.WrittenOnlyByGroup(Lane.Group, "tenant", shape.AllowsInserts);
    }

    private IModel ModelOf(Shape other)
    {
        using Depot depot = new(configure, deployment, other);
        return depot.GetService<IDesignTimeModel>().Model;
    }

    private IReadOnlyList<MigrationOperation> Differences(IModel? from, IModel to) =>
        this.GetService<IMigrationsModelDiffer>().GetDifferences(from?.GetRelationalModel(), to.GetRelationalModel());

    private sealed class ModelOfShape : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((Depot)context).Shape, designTime);
    }

    private sealed class History(ICurrentDbContext current) : IMigrationsAssembly
    {
        /// <summary>EF Core 11 has this member.</summary>
        public void AddMigrations(Assembly assembly) => throw new NotSupportedException();

        public IReadOnlyDictionary<string, TypeInfo> Migrations { get; } = new Dictionary<string, TypeInfo>
        {
            [FirstMigration] = typeof(Create).GetTypeInfo(),
            [SecondMigration] = typeof(Change).GetTypeInfo(),
        };

        public ModelSnapshot? ModelSnapshot => null;

        public Assembly Assembly => typeof(History).Assembly;

        public string FindMigrationId(string nameOrId) => nameOrId;

        public Migration CreateMigration(TypeInfo migrationClass, string activeProvider) =>
            (Migration)Activator.CreateInstance(migrationClass, current.Context)!;
    }

    [Migration(FirstMigration)]
    private sealed class Create(Depot depot) : Migration
    {
        public override IModel TargetModel => depot.ModelOf(depot.Deployment.From);

        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.Operations.AddRange(depot.Differences(null, TargetModel));
            string second = depot.Deployment.Mishap == Mishap.DuplicateRows ? "a" : "b";
            migrationBuilder.Sql($"INSERT INTO parcels (id, tenant) VALUES (1, 'a'), (2, '{second}');");
        }
    }

    [Migration(SecondMigration)]
    private sealed class Change(Depot depot) : Migration
    {
        public override IModel TargetModel => depot.ModelOf(depot.Deployment.To);

        protected override void Up(MigrationBuilder migrationBuilder)
        {
            List<MigrationOperation> operations = migrationBuilder.Operations;
            operations.AddRange(depot.Differences(depot.ModelOf(depot.Deployment.From), TargetModel));
            (_, Shape to, Mishap mishap, int position, bool swapsTable) = depot.Deployment;
            string swap = swapsTable
                ? $"CREATE TABLE swapped AS SELECT * FROM {to.Table}; DROP TABLE {to.Table}; ALTER TABLE swapped RENAME TO {to.Table};"
                : "";
            string failure = mishap is Mishap.SqlFails or Mishap.SqlFailsOutsideTransaction ? "DELETE FROM missing;" : "";
            if (swap + failure == "") return;
            operations.Insert(swapsTable ? operations.Count : position % (operations.Count + 1), new SqlOperation
            {
                Sql = swap + failure,
                SuppressTransaction = mishap == Mishap.SqlFailsOutsideTransaction,
            });
        }
    }
}
