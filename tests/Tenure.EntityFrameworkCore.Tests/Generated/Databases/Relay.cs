using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Delivery { Normal, LoseRequest, LoseResponse }

/// <summary>A TCP proxy before a test's server. It counts round trips, and can delay one or cut its connection.</summary>
internal sealed class Relay : IDisposable
{
    private const int BufferSize = 16 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<(Func<string, bool> IsDue, Func<string, Task<Delivery>> Strike)> _plans = [];
    private readonly Func<ReadOnlyMemory<byte>, bool> _isStatement;
    private int _losses;
    private int _unnoticed;

    /// <param name="serverPort">The server's port on loopback.</param>
    /// <param name="isStatement">Handshakes must not count, because they depend on what earlier trials left in a pool.</param>
    public Relay(int serverPort, Func<ReadOnlyMemory<byte>, bool> isStatement)
    {
        _isStatement = isStatement;
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true) _ = ServeAsync(await _listener.AcceptSocketAsync(), serverPort);
        });
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The connections that a fault or the server has ended since the last reset.</summary>
    public int Losses => _losses;

    public bool HasUnnoticedLoss => _unnoticed > 0;

    /// <summary>Holds a later request until the function, which gets its text, has decided what happens to it.</summary>
    public void Plan(int roundTrip, Func<string, Task<Delivery>> strike)
    {
        int count = 0;
        Plan(_ => ++count == roundTrip, strike);
    }

    /// <summary>Does the same for the first request whose text meets a condition.</summary>
    public void Plan(Func<string, bool> isDue, Func<string, Task<Delivery>> strike)
    {
        lock (_plans) _plans.Add((isDue, strike));
    }

    public void CancelPlans()
    {
        lock (_plans) _plans.Clear();
    }

    public void Reset()
    {
        CancelPlans();
        _losses = 0;
    }

    public void Dispose() => _listener.Dispose();

    private static async Task CopyAsync(Socket from, Socket to, Func<ReadOnlyMemory<byte>, ValueTask<bool>> mayPass)
    {
        Memory<byte> buffer = new byte[BufferSize];
        try
        {
            while (await from.ReceiveAsync(buffer) is > 0 and int count && await mayPass(buffer[..count]))
                await to.SendAsync(buffer[..count]);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // One side has ended the connection.
        }
    }

    /// <summary>MariaDB responds to each statement of a request. Its commit must not land after the judge has read the tables.</summary>
    private static async Task DrainAsync(Socket server)
    {
        server.Shutdown(SocketShutdown.Send);
        await using NetworkStream rest = new(server);
        await rest.CopyToAsync(Stream.Null);
    }

    private async Task ServeAsync(Socket accepted, int serverPort)
    {
        using Socket client = accepted, server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.NoDelay = server.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, serverPort);
        Delivery delivery = Delivery.Normal;
        Task requests = CopyAsync(client, server, async request =>
            delivery == Delivery.Normal && (delivery = await DecideAsync(request)) != Delivery.LoseRequest);
        Task responses = CopyAsync(server, client, _ => new(delivery == Delivery.Normal));
        if (await Task.WhenAny(requests, responses) == requests) return;
        if (delivery == Delivery.LoseResponse) await DrainAsync(server);
        if (delivery != Delivery.Normal) return;

        // The server has ended the session. The driver notices that only when it uses the connection.
        Interlocked.Increment(ref _losses);
        client.Shutdown(SocketShutdown.Send);
        Interlocked.Increment(ref _unnoticed);
        await requests;
        Interlocked.Decrement(ref _unnoticed);
    }

    private async ValueTask<Delivery> DecideAsync(ReadOnlyMemory<byte> request)
    {
        if (!_isStatement(request)) return Delivery.Normal;
        string whole = Encoding.ASCII.GetString(request.Span);
        List<(Func<string, bool> IsDue, Func<string, Task<Delivery>> Strike)> due;
        lock (_plans)
        {
            due = _plans.FindAll(plan => plan.IsDue(whole));
            _plans.RemoveAll(due.Contains);
        }

        Delivery delivery = Delivery.Normal;
        foreach ((_, Func<string, Task<Delivery>> strike) in due)
        {
            // Without the spaces, a search for a word such as COMMIT would miss it behind the letter of its message's type.
            string text = string.Concat(whole.Select(letter => char.IsControl(letter) ? ' ' : letter).Take(120));
            if (await strike(text) is not Delivery.Normal and var loss) delivery = loss;
        }

        if (delivery != Delivery.Normal) Interlocked.Increment(ref _losses);
        return delivery;
    }
}
