using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>A table that a model guards. Its rule names columns.</summary>
internal sealed record GuardedTable(StoreObjectIdentifier Table, GuardRule Rule)
{
    public TableGuard InSql(ISqlGenerationHelper sql) => new(
        sql.DelimitIdentifier(Table.Name, Table.Schema), Rule.Fences, Rule.WithColumns(sql.DelimitIdentifier).Writers, Rule.AllowsInserts);
}
