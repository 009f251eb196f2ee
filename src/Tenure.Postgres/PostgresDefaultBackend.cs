using System.Data.Common;
using Tenure.Application;

namespace Tenure.Postgres;

/// <summary>Gives <c>AddTenure</c> the elections of <c>UsePostgres</c>. <see cref="DefaultBackend"/> finds it by its name.</summary>
internal sealed class PostgresDefaultBackend : DefaultBackend
{
    protected override BackendFactory On(DbDataSource source, bool createsTables) =>
        new PostgresOptions { DataSource = DatabaseLookup.RequireNpgsql(source), CreateTable = createsTables }.Connect;
}
