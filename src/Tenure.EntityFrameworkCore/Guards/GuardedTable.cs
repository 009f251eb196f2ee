using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>A table that a model guards. Its rule names columns.</summary>
internal sealed record GuardedTable(StoreObjectIdentifier Table, GuardRule Rule)
{
    /// <summary>Returns the scripts that create the missing fences of the tables' writers.</summary>
    public static IEnumerable<string> Provision(IEnumerable<GuardedTable> tables, SqlDialect dialect) => Enumerable.Distinct(
        from table in tables
        let options = new SqlFenceOptions { Table = table.Rule.Fences }
        from writer in table.Rule.Writers
        select (writer.IsGroup ? SqlFence.ForGroup(writer.Name, options) : new SqlFence(writer.Name, options)).ProvisionScript(dialect));

    public TableGuard InSql(ISqlGenerationHelper sql) => new(
        sql.DelimitIdentifier(Table.Name, Table.Schema), Rule.Fences, Rule.WithColumns(sql.DelimitIdentifier).Writers, Rule.AllowsInserts);
}
