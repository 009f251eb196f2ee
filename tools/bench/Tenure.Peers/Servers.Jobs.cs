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
        string direct = await (settings.UsesMariaDb ? StartMariaDbAsync(cancellationToken) : StartPostgresAsync(cancellationToken));
        Process process = _processes[^1];
        JobServer server = new(direct, settings.UsesPooler ? StartPooler(direct) : direct, process.Id, settings.UsesMariaDb);
        await RetryAsync(_processes[^1], ConnectAsync, cancellationToken);
        return server;

        async Task ConnectAsync()
        {
            await using DbConnection connection = (server with { Direct = server.ForReplicas }).CreateConnection(database: "");
            await connection.OpenAsync(cancellationToken);
        }
    }

    private async Task<string> StartMariaDbAsync(CancellationToken cancellationToken)
    {
        string program = Installed("/usr/sbin/mariadbd", "install the Debian package mariadb-server");
        string[] flags = ["--no-defaults", $"--datadir={_folder}/mariadb", $"--user={Environment.UserName}"];
        await Start(["mariadb-install-db", .. flags, "--auth-root-authentication-method=normal"]).WaitForExitAsync(cancellationToken);
        int port = FreePort();
        Start([
            program, .. flags, "--bind-address=127.0.0.1", $"--port={port}", $"--socket={_folder}/mariadb.sock",
            "--innodb-monitor-enable=trx_rw_commits",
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
