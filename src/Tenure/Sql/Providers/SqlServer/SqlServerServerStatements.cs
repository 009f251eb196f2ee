using System.Data.Common;

namespace Tenure;

internal sealed class SqlServerServerStatements : ServerStatements
{
    public override string ReadTime => "SELECT DATEDIFF_BIG(millisecond, '19700101', SYSUTCDATETIME())";

    protected override int DefaultPort => 1433;

    /// <remarks>The numbers mean: syntax, no such function, not permitted.</remarks>
    public override bool IsRefusal(DbException exception) => SqlServerProvider.ErrorNumber(exception) is 102 or 195 or 229;
}
