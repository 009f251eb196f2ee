using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Tenure.Redis.Tests;

/// <summary>
/// A stand-in for Redis Enterprise and Redis Cloud. Their documentation forbids INFO in scripts, and has no ROLE. So the
/// Redis behind this proxy lacks both, and the proxy turns a client's INFO into a read of the key with the section's name.
/// </summary>
internal sealed class StandInEnterprise : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly RedisServer _server;
    private int _connections;

    private StandInEnterprise(RedisServer server)
    {
        _server = server;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Starts one whose INFO has this field.</summary>
    public static async Task<StandInEnterprise> StartAsync(string section, string field)
    {
        RedisServer server = await RedisServer.StartAsync("rename-command INFO \"\"\nrename-command ROLE \"\"\nrename-command CONFIG \"\"");
        await server.CliAsync("SET", section, $"# Section\r\n{field}\r\n");
        return new StandInEnterprise(server);
    }

    public ValueTask DisposeAsync()
    {
        _listener.Dispose();
        return _server.DisposeAsync();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = ForwardAsync(await _listener.AcceptSocketAsync());
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The listener was disposed of.
        }
    }

    private async Task ForwardAsync(Socket accepted)
    {
        Interlocked.Increment(ref _connections);
        await using NetworkStream client = new(accepted, ownsSocket: true);
        using TcpClient server = new() { NoDelay = true };
        await server.ConnectAsync(IPAddress.Loopback, _server.Port);
        Task[] directions = [server.GetStream().CopyToAsync(client), ForwardCommandsAsync(client, server.GetStream())];
        await Task.WhenAny(directions);
        server.Close();
        await Task.WhenAll(directions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>In the protocol, each word of a command is a line that follows a line with its length.</summary>
    private static async Task ForwardCommandsAsync(Stream client, Stream server)
    {
        byte[] buffer = new byte[4096];
        string pending = "";
        while (await client.ReadAsync(buffer) is > 0 and var count)
        {
            pending += Encoding.Latin1.GetString(buffer, 0, count);
            if (!pending.EndsWith("\r\n", StringComparison.Ordinal) || pending.EndsWith("$4\r\n", StringComparison.Ordinal)) continue;
            await server.WriteAsync(Encoding.Latin1.GetBytes(pending.Replace("$4\r\nINFO\r\n", "$3\r\nGET\r\n", StringComparison.Ordinal)));
            pending = "";
        }
    }
}
