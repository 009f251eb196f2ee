using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Tenure;
using Tenure.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Declares tables that only a leader writes. The database then refuses every change without the present token.</summary>
public static class TableGuardExtensions
{
    /// <summary>
    /// Lets only the leader of an election or a job change this entity type, its derived types and the types that they own. The
    /// next migration, or <c>EnsureCreated</c>, creates the guard and the fence. Call this once for each election that writes.
    /// </summary>
    /// <param name="entity">The entity type.</param>
    /// <param name="election">The application or the election that fences the context; or one job of an application.</param>
    /// <param name="allowInserts">Whether everybody may insert, as into an outbox.</param>
    /// <param name="options">The same options as for <c>FenceDbContext</c>.</param>
    /// <exception cref="ArgumentException">A name is not valid.</exception>
    /// <exception cref="NotSupportedException">An earlier call had other settings.</exception>
    /// <exception cref="InvalidOperationException">The context has neither <c>FenceDbContext</c> nor <c>UseTableGuards</c>.</exception>
    public static TBuilder WrittenOnlyByLeader<TBuilder>(
        this TBuilder entity, string election, bool allowInserts = false, SqlFenceOptions? options = null)
        where TBuilder : EntityTypeBuilder =>
        Declare(entity, new SqlFence(election, options), partitionProperty: null, allowInserts);

    /// <summary>Lets only the owners of a group's partitions change this entity type, like <see cref="WrittenOnlyByLeader"/>.</summary>
    /// <param name="entity">The entity type.</param>
    /// <param name="group">The group, which calls <c>FenceDbContext</c>.</param>
    /// <param name="partitionProperty">
    /// The property with the number or name of a row's partition. Without it, each owner may change all rows.
    /// </param>
    /// <param name="allowInserts">Whether everybody may insert, as into an outbox.</param>
    /// <param name="options">The same options as for <c>FenceDbContext</c>.</param>
    /// <inheritdoc cref="WrittenOnlyByLeader" path="/exception"/>
    public static TBuilder WrittenOnlyByGroup<TBuilder>(
        this TBuilder entity, string group, string? partitionProperty = null, bool allowInserts = false, SqlFenceOptions? options = null)
        where TBuilder : EntityTypeBuilder =>
        Declare(entity, SqlFence.ForGroup(group, options), partitionProperty, allowInserts);

    /// <summary>
    /// Lets migrations create the model's guards, and the tables of <c>HasTenureTables</c>. <c>FenceDbContext</c> calls this,
    /// so only other options need it, such as those of a design-time factory. It fences no write.
    /// </summary>
    public static TBuilder UseTableGuards<TBuilder>(this TBuilder options)
        where TBuilder : DbContextOptionsBuilder
    {
        ArgumentNullException.ThrowIfNull(options);
        ContextExtension.AddTo(options, interceptors: null);
        return options;
    }

    /// <summary>Creates the model's guards and their fences in an existing database, for applications without migrations.</summary>
    public static Task CreateGuardsAsync(this DatabaseFacade database, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        return DatabaseGuards.CreateAsync(database.GetService<ICurrentDbContext>().Context, cancellationToken);
    }

    private static TBuilder Declare<TBuilder>(TBuilder entity, SqlFence fence, string? partitionProperty, bool allowInserts)
        where TBuilder : EntityTypeBuilder
    {
        ArgumentNullException.ThrowIfNull(entity);
        IMutableEntityType type = entity.Metadata;
        GuardConvention.ThrowIfAbsent(type.Model, $"Only '{fence.Scope}' may write {type.DisplayName()}", "the guard");
        GuardRule rule = GuardRule.Of(type) ?? new GuardRule([], allowInserts, fence.TableName);
        if (rule.AllowsInserts != allowInserts || rule.Fences != fence.TableName)
            throw new NotSupportedException(
                $"The writers of {type.DisplayName()} share one guard: give them the same allowInserts and SqlFenceOptions.Table.");
        rule = rule with { Writers = [.. rule.Writers.Union([new GuardWriter(fence.Scope, fence.IsGroup, partitionProperty)])] };
        type.SetAnnotation(GuardRule.Annotation, rule.ToString());
        return entity;
    }
}
