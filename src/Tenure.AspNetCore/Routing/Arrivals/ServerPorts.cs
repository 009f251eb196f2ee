using System.Buffers.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>A port on which a server listens.</summary>
/// <param name="Number">It is 0 for a Unix socket or a named pipe.</param>
/// <param name="Scheme">In lower case.</param>
/// <param name="Name">Its name in <c>Kestrel:Endpoints</c>, or null.</param>
internal sealed record ServerPort(int Number, string Scheme, string? Name);

/// <summary>The ports of this replica's web server. An application can give each of them other rights.</summary>
internal sealed class ServerPorts(IServiceProvider services)
{
    private volatile Listed _listed = new([], []);

    /// <summary>Has those of HTTP first, and otherwise the server's order. Kestrel can add and remove ports while it runs.</summary>
    public ServerPort[] Current
    {
        get
        {
            ICollection<string> urls = services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
            Listed listed = _listed;
            if (!listed.Urls.SequenceEqual(urls)) _listed = listed = List([.. urls]);
            return listed.Ports;
        }
    }

    /// <summary>
    /// Returns the receiver's port that has the role of one of the sender's. Replicas in containers have the same numbers,
    /// and replicas that share a machine cannot.
    /// </summary>
    public static int Translate(int number, ServerPort[] sender, ServerPort[] receiver)
    {
        int index = Array.FindIndex(sender, port => port.Number == number);
        if (index < 0) return number;
        string? name = sender[index].Name;
        if (name is not null && Array.Find(receiver, port => port.Name == name) is { } named) return named.Number;
        if (HasAllNumbers(sender, receiver) || HasAllNumbers(receiver, sender)) return number;
        if (receiver is [var only]) return only.Number;

        bool areAlike = sender.Select(port => port.Scheme).SequenceEqual(receiver.Select(port => port.Scheme));
        return areAlike && name is null ? receiver[index].Number : number;

        static bool HasAllNumbers(ServerPort[] all, ServerPort[] some) =>
            some.All(port => all.Any(other => other.Number == port.Number));
    }

    public static string Encode(ServerPort[] ports) =>
        Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(ports, ClientRequestJson.Default.ServerPortArray));

    public static ServerPort[] Decode(string text) =>
        JsonSerializer.Deserialize(Base64Url.DecodeFromChars(text), ClientRequestJson.Default.ServerPortArray)!;

    /// <summary>Whether a client with this scheme can only have used the port of this address.</summary>
    public bool IsOnlyPort(Uri address, string? scheme)
    {
        ServerPort[] ports = Current;
        return ports.Length <= 1 || (scheme == address.Scheme && ports.Count(port => port.Scheme == scheme) == 1);
    }

    private static ServerPort? Parse(string? url, string? name)
    {
        try
        {
            BindingAddress bound = BindingAddress.Parse(url ?? "");
            return new ServerPort(bound.Port, bound.Scheme.ToLowerInvariant(), name?.ToLowerInvariant());
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            return null;
        }
    }

    private Listed List(string[] urls)
    {
        IConfigurationSection endpoints = services.GetRequiredService<IConfiguration>().GetSection("Kestrel:Endpoints");
        ServerPort[] named = [.. endpoints.GetChildren().Select(each => Parse(each["Url"], each.Key)).OfType<ServerPort>()];
        IEnumerable<ServerPort> ports = urls.Select(url => Parse(url, name: null)).OfType<ServerPort>()
            .Select(port => Array.Find(named, each => each with { Name = null } == port) ?? port);
        return new Listed(urls, [.. ports.DistinctBy(port => port.Number).OrderBy(port => port.Scheme, StringComparer.Ordinal)]);
    }

    private sealed record Listed(string[] Urls, ServerPort[] Ports);
}
