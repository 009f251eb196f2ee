using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore;

/// <summary>Generates each migration that concerns a guard as a <see cref="GuardedMigration"/>.</summary>
internal sealed class GuardSqlGenerator(IServiceProvider services, ICurrentDbContext current) : IMigrationsSqlGenerator
{
    private IMigrationsSqlGenerator Wrapped =>
        field ??= ContextExtension.CreateWrapped<IMigrationsSqlGenerator>(services);

    public IReadOnlyList<MigrationCommand> Generate(
        IReadOnlyList<MigrationOperation> operations,
        IModel? model = null,
        MigrationsSqlGenerationOptions options = MigrationsSqlGenerationOptions.Default)
    {
        GuardChanges changes = new(operations, model);
        bool hasGuards = changes.Others.Count < operations.Count || ModelGuards.Of(model).Count > 0;
        // A migration that was written by hand has no model, so only the context's own names the guards.
        bool isByHand = !hasGuards && model?.GetEntityTypes().Any() != true
            && operations.Any(operation => operation is SqlOperation or ITableMigrationOperation);
        List<GuardedTable> presumed = isByHand ? ModelGuards.Of(current.Context.Model) : [];
        if (!hasGuards && presumed.Count == 0) return Wrapped.Generate(operations, model, options);
        return new GuardedMigration(current.Context, Wrapped, changes, options).Generate(model, presumed);
    }
}
