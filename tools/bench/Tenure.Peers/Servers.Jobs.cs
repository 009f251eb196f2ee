using System.Data.Common;
using System.Diagnostics;
using Npgsql;
using Tenure.Peers.Jobs;

namespace Tenure.Peers;

// The servers on which schedulers are compared.
internal sealed partial class Servers
{
    public async Task<JobServer> StartForJobsAsync(JobSettings settings, CancellationToken cancellationToken)
    {
        string direct =
            await (settings.IsMySql ? StartMySqlAsync(settings.MySql, cancellationToken) : StartPostgresAsync(cancellationToken));
        Process process = _processes[^1];
        JobServer server = new(direct, settings.UsesPooler ? StartPooler(direct) : direct, process.Id, settings.IsMySql)
        {
            StatusSchema = settings.MySql is null ? "information_schema" : "performance_schema",
        };
        await RetryAsync(_processes[^1], ConnectAsync, cancellationToken);
        return server;

        async Task ConnectAsync()
        {
            await using DbConnection connection = (server with { Direct = server.ForReplicas }).CreateConnection(database: "");
            await connection.OpenAsync(cancellationToken);
        }
    }

    /// <param name="mysql">The server program of MySQL; null for MariaDB.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    private async Task<string> StartMySqlAsync(string? mysql, CancellationToken cancellationToken)
    {
        string program = Installed(mysql ?? "/usr/sbin/mariadbd", "install the server");
        string[] flags = ["--no-defaults", $"--datadir={_folder}/mysql", $"--user={Environment.UserName}"];
        string[] initialize = mysql is null
            ? ["mariadb-install-db", .. flags, "--auth-root-authentication-method=normal"]
            : [program, .. flags, "--initialize-insecure"];
        await Start(initialize).WaitForExitAsync(cancellationToken);
        int port = FreePort();
        Start([
            program, .. flags, "--bind-address=127.0.0.1", $"--port={port}", $"--socket={_folder}/mysql.sock", "--loose-mysqlx=OFF",
            "--default-time-zone=+00:00", "--innodb-monitor-enable=trx_rw_commits",
        ]);
        return $"Server=127.0.0.1;Port={port};User ID=root";
    }

    /// <summary>Starts PgBouncer in transaction mode, and returns its connection string.</summary>
    private string StartPooler(string postgres)
    {
        int port = FreePort();
        string path = Path.Combine(_postgresFolder, "pgbouncer.ini");
        File.WriteAllText(path, $"""
            [databases]
            * = host=127.0.0.1 port={new NpgsqlConnectionStringBuilder(postgres).Port} user=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            max_client_conn = 500
            """);
        Start([.. Unprivileged, Installed("/usr/sbin/pgbouncer", "install the Debian package pgbouncer"), path]);
        return $"Host=127.0.0.1;Port={port};Username=postgres;No Reset On Close=true";
    }
}
