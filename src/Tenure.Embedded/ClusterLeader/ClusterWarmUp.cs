using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Tenure.Embedded;

/// <summary>
/// Runs a takeover between two members of a temporary cluster. Both run in this process, and only this machine can
/// reach them. Most of what is slow the first time is the work of a new leader.
/// </summary>
internal static class ClusterWarmUp
{
    private static readonly string[] Names = ["first", "second"];

    /// <param name="usesTls">Whether the real cluster does. The end of such a connection runs other code.</param>
    public static async Task RunAsync(bool usesTls)
    {
        string? secret = usesTls ? RandomNumberGenerator.GetHexString(64) : null;
        using WarmUpFolder folder = new();
        string[] addresses = FreeAddresses();
        await using EmbeddedNode first = new(OptionsOf(Names[0], folder, addresses, secret));
        await using EmbeddedNode second = new(OptionsOf(Names[1], folder, addresses, secret));
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        Queue<EmbeddedNode> members = new([first, second]);
        await WarmUp.RunAsync(context => members.Dequeue().Candidate(context.Name, context.Options));
    }

    private static EmbeddedOptions OptionsOf(string name, WarmUpFolder folder, string[] addresses, string? secret)
    {
        EmbeddedOptions options = new() { Name = name, Cluster = "warm-up", DataDirectory = Path.Combine(folder.FullName, name) };
        (options.Secret, options.HasNewPorts) = (secret, true);
        foreach ((string member, string address) in Names.Zip(addresses)) options.Peers[member] = address;
        return options;
    }

    /// <summary>Reserves both ports at the same time, so that they differ.</summary>
    private static string[] FreeAddresses()
    {
        TcpListener[] listeners = [.. Names.Select(_ => new TcpListener(IPAddress.Loopback, port: 0))];
        foreach (TcpListener listener in listeners) listener.Start();
        string[] addresses = [.. listeners.Select(listener => $"{listener.LocalEndpoint}")];
        foreach (TcpListener listener in listeners) listener.Dispose();
        return addresses;
    }
}
