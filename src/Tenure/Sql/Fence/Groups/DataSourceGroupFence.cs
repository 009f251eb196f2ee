using System.Data.Common;

namespace Tenure;

/// <summary>The fence of a group in a database. It opens a connection for each call.</summary>
internal sealed class DataSourceGroupFence(SqlFence sqlFence, DbDataSource source)
    : DataSourceFence(sqlFence, source), IReportingGroupFence;
