using System.Net.Sockets;
using System.Text;
using Tenure.Cli.Output;

namespace Tenure.Cli.Serve;

/// <summary>Reports this process's state to systemd, if the unit requests it (<c>Type=notify</c>). See sd_notify(3).</summary>
internal static class ServiceManager
{
    private const string Variable = "NOTIFY_SOCKET";

    public static void Notify(string state)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } address) return;
        try
        {
            // A name that begins with @ names an abstract socket. The kernel expects a zero byte in place of the @.
            var manager = new UnixDomainSocketEndPoint(address[0] == '@' ? "\0" + address[1..] : address);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(manager);
            socket.Send(Encoding.UTF8.GetBytes(state));
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            Warning.Say($"{Variable} '{address}': cannot notify the service manager of {state.Split('\n')[0]}: {exception.Message}");
        }
    }
}
