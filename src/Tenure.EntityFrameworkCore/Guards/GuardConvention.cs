using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Refuses a model whose guards no migration would create.</summary>
internal sealed class GuardConvention(IDbContextOptions options, IDatabaseProvider provider)
    : IConventionSetPlugin, IModelInitializedConvention, IModelFinalizingConvention
{
    /// <summary>Signals to a declaration, which sees only the model, that the options have this convention.</summary>
    private const string Present = "Tenure:UsesTableGuards";

    public static void ThrowIfAbsent(IReadOnlyEntityType type, string writer)
    {
        if (type.Model[Present] is not null) return;
        throw new InvalidOperationException(
            $"Only '{writer}' may write {type.DisplayName()}, but this context could not create the guard. Call FenceDbContext on that "
            + "election, or UseTableGuards() on options without it, as in a design-time factory or a test.");
    }

    ConventionSet IConventionSetPlugin.ModifyConventions(ConventionSet conventionSet)
    {
        conventionSet.Add(this);
        return conventionSet;
    }

    void IModelInitializedConvention.ProcessModelInitialized(
        IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context) =>
        modelBuilder.HasAnnotation(Present, true);

    void IModelFinalizingConvention.ProcessModelFinalizing(
        IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context)
    {
        IConventionModel model = modelBuilder.Metadata;
        model.RemoveAnnotation(Present);
        if (!options.Extensions.OfType<RelationalOptionsExtension>().Any() || ModelGuards.Of(model).Count == 0) return;
        GuardOptionsExtension.ThrowIfReplaced(options);
        foreach ((string name, object value) in Providers.ForGuards(provider.Name).GuardedTableAnnotations)
            AnnotateGuardedTables(model, name, value);
    }

    private static void AnnotateGuardedTables(IConventionModel model, string name, object value)
    {
        foreach (IConventionEntityType type in model.GetEntityTypes().Where(type => ModelGuards.DeclarerOf(type) is not null))
        {
            type.SetAnnotation(name, value);
            foreach (var fragment in type.GetMappingFragments(StoreObjectType.Table)) fragment.SetAnnotation(name, value);
        }
    }
}
