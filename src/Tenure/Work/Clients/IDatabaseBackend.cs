using System.Data.Common;

namespace Tenure;

/// <summary>A backend in the application's database, from a package that the library cannot refer to.</summary>
internal interface IDatabaseBackend
{
    BackendFactory On(DbDataSource source, bool createsTables);
}
