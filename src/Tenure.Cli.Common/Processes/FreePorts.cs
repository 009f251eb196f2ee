using System.Net;
using System.Net.Sockets;

namespace Tenure.Cli.Processes;

/// <summary>Finds ports that no process uses.</summary>
internal static class FreePorts
{
    // These ports are above the well-known ones, and below those that Linux uses for outgoing connections.
    private const int First = 20_000;
    private const int Last = 32_000;

    /// <summary>
    /// Returns this many different ports that were free a moment ago. If another process takes one before we use it,
    /// our start fails.
    /// </summary>
    public static int[] Find(int count)
    {
        var found = new List<int>();
        for (int attempt = 0; found.Count < count && attempt < 1000; attempt++)
        {
            int port = Random.Shared.Next(First, Last);
            if (!found.Contains(port) && IsFree(port)) found.Add(port);
        }

        return found.Count == count
            ? [.. found]
            : throw new CommandFailedException($"there are no {count} free ports between {First} and {Last} on 127.0.0.1");
    }

    public static bool IsFree(int port)
    {
        try
        {
            using var probe = new TcpListener(IPAddress.Loopback, port);
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
