using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Tenure.Cli.Processes;
using Tenure.Takeover;

namespace Tenure.Cli.Run;

/// <summary>
/// The listening socket of the fast takeover. Each guard, its command and all that the command starts inherit it, like the
/// <see cref="CommandLock"/>. So the port refuses connections only when the last of them has exited, and a standby on another
/// machine does not take over before that.
/// </summary>
internal static class TakeoverPort
{
    /// <summary>Opens the port on the first call. Returns null if the election uses none.</summary>
    /// <exception cref="CommandFailedException">The port cannot be opened.</exception>
    public static Socket? Open(LeaderElection election)
    {
        LeaderElectionOptions options = election.Options;
        try
        {
            return options.FastTakeover && !election.Backend.Capabilities.DetectsCrashes
                ? TcpBeaconNetwork.Instance.Open(options.FastTakeoverEndpoint).Listener
                : null;
        }
        catch (Exception exception) when (exception is SocketException or NetworkInformationException)
        {
            string what = options.FastTakeoverEndpoint is { } given ? $"--fast-takeover-endpoint '{given}'" : "--fast-takeover";
            throw new UsageException($"{what}: cannot listen: {exception.Message}");
        }
    }

    /// <summary>Starts a process that inherits the socket. Other children, such as credential plugins, must not keep it open.</summary>
    public static Process PassTo(Func<Process> start, LeaderElection election)
    {
        if (Open(election) is not { } listener) return start();
        int descriptor = (int)listener.SafeHandle.DangerousGetHandle();
        Posix.PassToChildren(descriptor);
        try
        {
            return start();
        }
        finally
        {
            Posix.KeepFromChildren(descriptor);
        }
    }
}
