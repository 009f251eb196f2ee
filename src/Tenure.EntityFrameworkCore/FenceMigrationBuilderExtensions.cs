using Tenure;
using Tenure.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore.Migrations;

/// <summary>Creates fences in migrations.</summary>
public static class FenceMigrationBuilderExtensions
{
    /// <summary>
    /// Creates the tables of fences if they do not exist, and the fence of an election. An existing fence stays
    /// unchanged. Do not delete the fence in <c>Down</c>: a new one would accept the tokens of former leaders.
    /// </summary>
    /// <param name="migrationBuilder">The migration.</param>
    /// <param name="election">The election's name.</param>
    /// <param name="options">The same options as for <c>FenceDbContext</c>.</param>
    /// <exception cref="ArgumentException">The name of the election or the table is not valid.</exception>
    /// <exception cref="NotSupportedException">The database cannot keep a fence.</exception>
    public static MigrationBuilder CreateFence(this MigrationBuilder migrationBuilder, string election, SqlFenceOptions? options = null) =>
        Create(migrationBuilder, new SqlFence(election, options), options);

    /// <summary>Creates the fence of a group of partitions, as <see cref="CreateFence"/> does for an election.</summary>
    /// <param name="migrationBuilder">The migration.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="options">The same options as for <c>FenceDbContext</c>.</param>
    /// <inheritdoc cref="CreateFence" path="/exception"/>
    public static MigrationBuilder CreateGroupFence(
        this MigrationBuilder migrationBuilder, string group, SqlFenceOptions? options = null) =>
        Create(migrationBuilder, SqlFence.ForGroup(group, options), options);

    private static MigrationBuilder Create(MigrationBuilder migrationBuilder, SqlFence fence, SqlFenceOptions? options)
    {
        ArgumentNullException.ThrowIfNull(migrationBuilder);
        SqlDialect dialect = options?.Dialect
            ?? Providers.DefaultDialect(migrationBuilder.ActiveProvider)
            ?? throw new NotSupportedException(
                $"The fence of the election '{fence.Scope}' cannot be created: {Providers.Unsupported(migrationBuilder.ActiveProvider)}");
        migrationBuilder.Sql(fence.ProvisionScript(dialect));
        return migrationBuilder;
    }
}
