using System.Net.Sockets;

namespace Tenure.Cli.Serve;

/// <summary>The file of a Unix domain socket.</summary>
internal static class SocketFile
{
    /// <summary>Returns the address to listen on, and removes the socket that a killed server has left there.</summary>
    /// <exception cref="CommandFailedException">The path is too long for a socket.</exception>
    public static UnixDomainSocketEndPoint Claim(string path)
    {
        UnixDomainSocketEndPoint address;
        try
        {
            address = new(path);
        }
        catch (ArgumentOutOfRangeException)
        {
            throw new UsageException($"cannot listen on '{path}': the path is too long for a socket");
        }

        // A file with content is no socket, and one that accepts a connection is in use. Listening then fails.
        if (new FileInfo(path) is { Exists: true, Length: 0 } && IsAbandoned(address)) File.Delete(path);
        return address;
    }

    private static bool IsAbandoned(UnixDomainSocketEndPoint address)
    {
        using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            probe.Connect(address);
            return false;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }
}
