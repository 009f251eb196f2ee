using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Refuses a model whose guards or <see cref="ModelTables"/> no migration would create.</summary>
internal sealed class GuardConvention(IDbContextOptions options, IDatabaseProvider provider)
    : IConventionSetPlugin, IModelInitializedConvention, IModelFinalizingConvention
{
    /// <summary>Signals to a declaration, which sees only the model, that the options have this convention.</summary>
    private const string Present = "Tenure:UsesTableGuards";

    /// <param name="model">The model that is being built.</param>
    /// <param name="declaration">What it declares.</param>
    /// <param name="result">What a migration would create for that.</param>
    public static void ThrowIfAbsent(IReadOnlyModel model, string declaration, string result)
    {
        if (model[Present] is not null) return;
        throw new InvalidOperationException(
            $"{declaration}, but this context could not create {result}. Call AddTenure<TContext> or "
            + "FenceDbContext, or UseTableGuards() on options without them, as in a design-time factory or a test. "
            + "It adds Tenure's SQL to migrations, so a model without guards needs it too.");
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
        if (!options.Extensions.OfType<RelationalOptionsExtension>().Any()) return;
        bool hasGuards = ModelGuards.Of(model).Count > 0;
        if (hasGuards || ModelTables.AreDeclaredIn(model)) ContextExtension.ThrowIfReplaced(options);
        if (!hasGuards) return;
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
