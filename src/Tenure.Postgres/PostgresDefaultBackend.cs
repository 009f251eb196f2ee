using System.Data.Common;

namespace Tenure.Postgres;

/// <summary>Gives <c>AddTenure</c> the elections of <c>UsePostgres</c>. The library finds it by its name.</summary>
internal sealed class PostgresDefaultBackend : IDatabaseBackend
{
    public BackendFactory On(DbDataSource source, bool createsTables) =>
        new PostgresOptions { DataSource = DatabaseLookup.RequireNpgsql(source), CreateTable = createsTables }.Connect;
}
