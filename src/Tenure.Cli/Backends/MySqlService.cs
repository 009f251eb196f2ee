using System.Data.Common;
using MySqlConnector;

namespace Tenure.Cli.Backends;

/// <summary>Elections on MySQL or MariaDB, through MySqlConnector.</summary>
internal sealed class MySqlService() : SqlService("mysql", "Server=db;Database=app;User ID=app;Password=...")
{
    protected override string Locate(string connectionString)
    {
        MySqlConnectionStringBuilder settings = new(connectionString);
        return settings.Server.Length > 0
            ? $"{settings.Server}:{settings.Port}/{settings.Database}"
            : throw new UsageException($"--backend {Name}: the connection string must set Server");
    }

    protected override DbConnection CreateConnection(string connectionString) => new MySqlConnection(connectionString);
}
