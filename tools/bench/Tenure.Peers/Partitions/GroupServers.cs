using System.Net.NetworkInformation;
using Npgsql;

namespace Tenure.Peers.Partitions;

/// <summary>The servers of one group, which no other group uses: PostgreSQL for the fence, and the backend of the group.</summary>
internal sealed class GroupServers(Platform platform, CancellationToken cancellationToken) : IDisposable
{
    private const int DefaultMaxConnections = 100;

    private readonly Servers _servers = new();
    private string[] _endpoints = [];

    /// <summary>It stays open, because the members of a busy machine can take all others.</summary>
    private NpgsqlConnection? _connection;

    /// <summary>The addresses of <c>tenure serve</c>, or the port of Akka.NET's seed node.</summary>
    public string Coordinator => string.Join(',', _endpoints);

    public string Database { get; private set; } = "";

    /// <summary>The members' connections to the backend. On PostgreSQL, they include those of the fence.</summary>
    public int Connections
    {
        get
        {
            int[] ports = platform == Platform.Serve
                ? [.. _endpoints.Select(endpoint => new Uri(endpoint).Port)]
                : [new NpgsqlConnectionStringBuilder(Database).Port];
            int all = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                .Count(connection => connection.State == TcpState.Established && ports.Contains(connection.LocalEndPoint.Port));
            return platform == Platform.Postgres ? all - 1 : all;
        }
    }

    public async Task StartAsync(string tenure, int extraConnections)
    {
        if (platform == Platform.Akka)
        {
            _endpoints = [$"{Servers.FreePort()}"];
            return;
        }

        if (platform == Platform.Serve) _endpoints = await _servers.StartTenureAsync(tenure, cancellationToken);
        Database = await _servers.StartPostgresAsync(DefaultMaxConnections + extraConnections, cancellationToken);
        _connection = new NpgsqlConnection($"{Database};Pooling=false");
        await _connection.OpenAsync(cancellationToken);
        await QueryAsync("CREATE EXTENSION pg_stat_statements");
        await SqlFence.ForGroup(TenureMember.Group).ProvisionAsync(_connection, cancellationToken);
    }

    /// <summary>The statements that PostgreSQL has executed, or the gRPC calls that the three servers have received.</summary>
    public async Task<double> CountRequestsAsync()
    {
        if (platform == Platform.Postgres)
            return Convert.ToDouble(await QueryAsync("SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat%'"));
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        string[] pages = await Task.WhenAll(_endpoints.Select(endpoint => client.GetStringAsync($"{endpoint}/metrics", cancellationToken)));
        return pages.SelectMany(page => page.Split('\n'))
            .Where(line => line.StartsWith("grpc_server_started_total{", StringComparison.Ordinal))
            .Sum(line => double.Parse(line[line.LastIndexOf(' ')..]));
    }

    /// <summary>Returns how many partitions have a fence that is not at this token.</summary>
    public async Task<long> CountOtherFencesAsync(long[] tokens) => (long)(await QueryAsync(
        $"""
        SELECT count(*) FROM unnest($1) WITH ORDINALITY AS owner (token, position)
        LEFT JOIN tenure_fence AS fence ON scope = '{TenureMember.Group}%2F' || position - 1 WHERE number IS DISTINCT FROM owner.token
        """,
        tokens))!;

    public async Task<long> CountWritesAsync() => (long)(await QueryAsync("SELECT count(*) FROM writes"))!;

    public void Dispose()
    {
        _connection?.Dispose();
        _servers.Dispose();
    }

    private async Task<object?> QueryAsync(string query, params object[] values)
    {
        await using NpgsqlCommand command = new(query, _connection);
        foreach (object value in values) command.Parameters.AddWithValue(value);
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
