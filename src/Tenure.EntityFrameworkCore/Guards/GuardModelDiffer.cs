using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Adds the changes of guards to a migration. Each is an <c>AlterTable</c> with an annotation, which EF Core's tools can scaffold
/// without a plugin, and which <see cref="GuardSqlGenerator"/> turns into SQL. Also adds the script of <see cref="ModelTables"/>.
/// </summary>
internal sealed class GuardModelDiffer(IServiceProvider services, IDatabaseProvider provider) : IMigrationsModelDiffer
{
    /// <summary>It is created late, because many requests resolve this service and none uses it.</summary>
    private IMigrationsModelDiffer Wrapped => field ??= ContextExtension.CreateWrapped<IMigrationsModelDiffer>(services);

    public bool HasDifferences(IRelationalModel? source, IRelationalModel? target) =>
        Wrapped.HasDifferences(source, target) || Except(source, target).Any() || Except(target, source).Any()
        || ModelTables.HasAdditions(source?.Model, target?.Model);

    public IReadOnlyList<MigrationOperation> GetDifferences(IRelationalModel? source, IRelationalModel? target) =>
    [
        .. Except(source, target).Select(removed => Operation(removed, isRemoved: true)),
        .. Wrapped.GetDifferences(source, target),
        .. NewTables(source, target),
        .. Except(target, source).Select(added => Operation(added, isRemoved: false)),
    ];

    public static AlterTableOperation Operation(GuardedTable guarded, bool isRemoved)
    {
        AlterTableOperation operation = new() { Name = guarded.Table.Name, Schema = guarded.Table.Schema };
        (isRemoved ? operation.OldTable : operation).AddAnnotation(GuardRule.Annotation, guarded.Rule.ToString());
        return operation;
    }

    private SqlOperation[] NewTables(IRelationalModel? source, IRelationalModel? target) =>
        ModelTables.HasAdditions(source?.Model, target?.Model) ? [ModelTables.Creation(target!.Model, provider.Name)] : [];

    private static IEnumerable<GuardedTable> Except(IRelationalModel? model, IRelationalModel? other) =>
        ModelGuards.Migrated(model?.Model).Except(ModelGuards.Of(other?.Model));
}
