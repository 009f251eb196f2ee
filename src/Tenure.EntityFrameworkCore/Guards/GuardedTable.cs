using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>A table that a model guards. Its rule names columns.</summary>
internal sealed record GuardedTable(StoreObjectIdentifier Table, GuardRule Rule)
{
    /// <summary>SQL Server needs no consent here, because <c>FenceDbContext</c> requires it.</summary>
    /// <exception cref="NotSupportedException">The database has no guards.</exception>
    public static SqlDialect DialectOf(string? provider) => Providers.IsSqlServer(provider)
        ? SqlServer.Dialect
        : Providers.DialectOf(provider) ?? throw new NotSupportedException($"No table can be guarded: {Providers.Unsupported(provider)}");

    /// <summary>Returns the scripts that create the missing fences of the tables' writers.</summary>
    public static IEnumerable<string> Provision(IEnumerable<GuardedTable> tables, SqlDialect dialect) => Enumerable.Distinct(
        from table in tables
        let options = new SqlFenceOptions { Table = table.Rule.Fences }
        from writer in table.Rule.Writers
        select (writer.IsGroup ? SqlFence.ForGroup(writer.Name, options) : new SqlFence(writer.Name, options)).ProvisionScript(dialect));

    public TableGuard InSql(ISqlGenerationHelper sql) => new(
        sql.DelimitIdentifier(Table.Name, Table.Schema), Rule.Fences, Rule.WithColumns(sql.DelimitIdentifier).Writers, Rule.AllowsInserts);
}
