using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Tenure.Testing;

/// <summary>
/// A name with two addresses, which only the command that a test starts can resolve. The first one has a stand-in for a
/// server that does not serve. The second one leads to the real server.
/// </summary>
public sealed class TwoAddresses : IDisposable
{
    /// <summary>The name, which the certificate of the tests' API server has too.</summary>
    public const string Name = "kubernetes.test";

    private readonly TempFolder _folder = new();
    private readonly PortLease _port = PortLease.Take();
    private readonly CancellationTokenSource _stop = new();
    private readonly Fault _fault;
    private int _failures;

    /// <param name="server">The real server's port on 127.0.0.1.</param>
    public TwoAddresses(int server, Fault fault)
    {
        File.WriteAllText(_folder["hosts"], $"127.0.0.1 localhost\n127.0.0.2 {Name}\n127.0.0.3 {Name}\n");
        _fault = fault;
        if (fault != Fault.Refuses) _ = ListenAsync("127.0.0.2", FailAsync);
        _ = ListenAsync("127.0.0.3", client => ForwardAsync(client, server));
    }

    /// <summary>What the first address does with a connection.</summary>
    public enum Fault
    {
        Refuses,
        Hangs,
        Closes,

        /// <summary>It responds to each request of HTTP/1.1 with the status 500, and keeps the connection open.</summary>
        HasNoLeader,
    }

    public string Address => $"{Name}:{_port.Number}";

    /// <summary>Checks that <c>tenure run</c> meets the faulty server, and leads all the same.</summary>
    public async Task ShouldLeadAsync(params string[] place)
    {
        string[] hosts = ["-rm", "sh", "-c", "mount --bind \"$0\" /etc/hosts && NO_PROXY=* no_proxy=* exec \"$@\"", _folder["hosts"]];
        Skip.If((await Command.RunAsync("unshare", [.. hosts, "true"])).ExitCode != 0, "a process cannot have its own /etc/hosts here");

        await using ChildProcess run = ChildProcess.Start(
            "unshare",
            [.. hosts, TenureCommand.Program, TenureCommand.File, "run", $"two-{Guid.NewGuid():N}", .. place, "--", "echo", "leads"]);

        (await run.WaitForExitAsync()).ShouldBe(0, run.Errors.ToString());
        if (_fault != Fault.Refuses) Volatile.Read(ref _failures).ShouldBePositive();
    }

    public void Dispose()
    {
        _stop.Cancel();
        _port.Dispose();
        _folder.Dispose();
    }

    private async Task ListenAsync(string address, Func<TcpClient, Task> serve)
    {
        using TcpListener listener = new(IPAddress.Parse(address), _port.Number);
        listener.Start();
        while (true) _ = serve(await listener.AcceptTcpClientAsync(_stop.Token));
    }

    private async Task FailAsync(TcpClient client)
    {
        using TcpClient closed = client;
        Interlocked.Increment(ref _failures);
        byte[] request = new byte[1 << 16];
        while (_fault != Fault.Closes && await client.GetStream().ReadAsync(request, _stop.Token) is > 0 and var length)
        {
            if (_fault == Fault.HasNoLeader && Encoding.ASCII.GetString(request, 0, length).Contains(" HTTP/1.1", StringComparison.Ordinal))
                await client.GetStream().WriteAsync("HTTP/1.1 500 No leader\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), _stop.Token);
        }
    }

    private async Task ForwardAsync(TcpClient client, int port)
    {
        using TcpClient closed = client, server = new();
        await server.ConnectAsync(IPAddress.Loopback, port, _stop.Token);
        (Stream near, Stream far) = (client.GetStream(), server.GetStream());
        await Task.WhenAny(near.CopyToAsync(far, _stop.Token), far.CopyToAsync(near, _stop.Token));
    }
}
