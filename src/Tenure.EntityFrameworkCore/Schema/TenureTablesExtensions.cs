using Tenure;
using Tenure.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Adds Tenure's own tables to the migrations of a model.</summary>
public static class TenureTablesExtensions
{
    /// <summary>
    /// Lets the next migration, or <c>EnsureCreated</c>, create all tables that Tenure uses in this database, and the fences
    /// that you name. The service then needs no right to create tables. The migration contains the SQL as text, and
    /// removes nothing in <c>Down</c>.
    /// </summary>
    /// <param name="modelBuilder">The model.</param>
    /// <param name="tables">The fences, the service's database user, and the names of the tables.</param>
    /// <exception cref="InvalidOperationException">
    /// The model has such a call already, or the context has neither <c>FenceDbContext</c> nor <c>UseTableGuards</c>.
    /// </exception>
    public static ModelBuilder HasTenureTables(this ModelBuilder modelBuilder, TenureTables? tables = null)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        GuardConvention.ThrowIfAbsent(modelBuilder.Model, $"The model calls {nameof(HasTenureTables)}", "the tables");
        if (ModelTables.AreDeclaredIn(modelBuilder.Model))
            throw new InvalidOperationException($"The model calls {nameof(HasTenureTables)} twice: name all fences in one call.");
        return modelBuilder.HasAnnotation(ModelTables.Annotation, ModelTables.Format(tables ?? new()));
    }
}
