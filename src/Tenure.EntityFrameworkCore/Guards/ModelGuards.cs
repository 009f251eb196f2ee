using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Tenure.EntityFrameworkCore;

/// <summary>Finds the tables that the declarations of a model guard.</summary>
internal static class ModelGuards
{
    /// <exception cref="NotSupportedException">A declaration cannot be enforced.</exception>
    public static List<GuardedTable> Of(IReadOnlyModel? model)
    {
        List<IReadOnlyEntityType> types = [.. model?.GetEntityTypes() ?? []];
        List<IReadOnlyEntityType> declarers = types.FindAll(type => GuardRule.Of(type) is not null);
        if (declarers.Count == 0) return [];
        declarers.ForEach(ThrowIfUnmapped);
        var byTable = from type in types from table in TablesOf(type) group type by table;
        return [.. byTable.Select(stored => GuardOf(stored.Key, [.. stored])).OfType<GuardedTable>()];
    }

    /// <summary>Leaves out the tables that another context migrates.</summary>
    public static List<GuardedTable> Migrated(IModel? model) => Of(model).FindAll(guarded =>
        model!.GetRelationalModel().FindTable(guarded.Table.Name, guarded.Table.Schema) is { IsExcludedFromMigrations: false });

    /// <summary>Returns the type whose declaration holds for this one: itself, a base type or an owner.</summary>
    public static IReadOnlyEntityType? DeclarerOf(IReadOnlyEntityType? type) =>
        type is null || GuardRule.Of(type) is not null ? type : DeclarerOf(type.BaseType ?? type.FindOwnership()?.PrincipalEntityType);

    private static GuardedTable? GuardOf(StoreObjectIdentifier table, List<IReadOnlyEntityType> types)
    {
        if (types.Select(DeclarerOf).FirstOrDefault(type => type is not null) is not { } declarer) return null;
        GuardRule rule = GuardRule.Of(declarer)!;
        if (types.Find(type => DeclarerOf(type) is not { } other || GuardRule.Of(other) != rule) is { } neighbour)
        {
            throw new NotSupportedException(
                $"{declarer.DisplayName()} shares the table {table.DisplayName()} with {neighbour.DisplayName()}, and a guard covers "
                + "a whole table. Declare the same writers for both, or map them to separate tables.");
        }

        // The table of an owned or a derived type may lack the column.
        return new GuardedTable(table, rule.WithColumns(property => declarer.FindProperty(property)!.GetColumnName(table)));
    }

    private static void ThrowIfUnmapped(IReadOnlyEntityType type)
    {
        if (!type.GetDerivedTypesInclusive().SelectMany(TablesOf).Any())
            throw new NotSupportedException($"{type.DisplayName()} has no table to guard. Declare the writers on a type that has one.");
        foreach (GuardWriter writer in GuardRule.Of(type)!.Writers)
        {
            if (writer.Column is { } property && type.FindProperty(property) is null)
                throw new NotSupportedException(
                    $"{type.DisplayName()} has no property '{property}' for the partitions of '{writer.Name}'. Name a mapped property.");
        }
    }

    private static IEnumerable<StoreObjectIdentifier> TablesOf(IReadOnlyEntityType type)
    {
        bool usesBaseTables = type.GetMappingStrategy() != RelationalAnnotationNames.TpcMappingStrategy;
        foreach (IReadOnlyEntityType part in usesBaseTables ? type.GetAllBaseTypesInclusive() : [type])
        {
            if (StoreObjectIdentifier.Create(part, StoreObjectType.Table) is { } table) yield return table;
            foreach (var fragment in part.GetMappingFragments(StoreObjectType.Table)) yield return fragment.StoreObject;
        }
    }
}
