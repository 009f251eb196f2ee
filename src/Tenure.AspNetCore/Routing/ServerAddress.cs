using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Takeover;

namespace Tenure.AspNetCore;

/// <summary>
/// The URL at which other replicas reach this one's web server. The address is part of a candidate's name, so it is needed
/// before the server listens. It is predicted from the server's settings, and compared with the real addresses before any
/// work begins.
/// </summary>
internal sealed class ServerAddress(IServiceProvider services)
{
    private const string KestrelDefault = "http://localhost:5000";

    private readonly Lazy<Uri?> _predicted = new(() => Reachable(Configured(services)).FirstOrDefault());

    /// <summary>Whether this is the predicted address itself, and not one that the application has set.</summary>
    public bool IsPredicted(Uri? address) => _predicted.IsValueCreated && ReferenceEquals(address, _predicted.Value);

    /// <summary>Returns null if the server lets the system choose its port, or listens on no TCP port.</summary>
    /// <param name="election">The election that uses the address.</param>
    /// <param name="mismatch">Creates the exception that stops a host whose server listens elsewhere.</param>
    public Uri? Find(string election, Func<Exception> mismatch)
    {
        if (_predicted.Value is not { } address) return null;
        services.GetRequiredService<StartupGate>().AddCheck(() =>
        {
            if (!Reachable(AddressesOf(services)).Contains(address)) throw mismatch();
            ILogger logger = services.GetRequiredService<ILogger<LeaderElection>>();
            bool isDevelopment = services.GetService<IHostEnvironment>()?.IsDevelopment() == true;
            if (address.IsLoopback && !isDevelopment) logger.AddressIsLocal(election, address);
            else logger.AddressFound(election, address);
        });
        return address;
    }

    /// <summary>Returns the best first. HTTPS comes before HTTP, so that a forwarded request is as secure as it arrived.</summary>
    private static IEnumerable<Uri> Reachable(IEnumerable<string> urls) =>
        urls.Select(ToReachable).OfType<Uri>().OrderBy(url => url.IsLoopback).ThenBy(url => url.Scheme != Uri.UriSchemeHttps);

    private static Uri? ToReachable(string url)
    {
        try
        {
            BindingAddress bound = BindingAddress.Parse(url);
            if (bound.IsUnixPipe || bound.IsNamedPipe || bound.Port == 0) return null;
            return new UriBuilder(bound.Scheme, ReachableHost(bound.Host), bound.Port).Uri;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            // The server reports a URL that is not valid.
            return null;
        }
    }

    /// <summary>
    /// Returns the host under which other replicas reach a listening address. Kestrel listens on all interfaces for each name except
    /// localhost.
    /// </summary>
    private static string ReachableHost(string host)
    {
        if ($".{host}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)) return "localhost";
        return MachineAddresses.For(IPAddress.TryParse(host, out IPAddress? bound) ? bound : IPAddress.IPv6Any).First().ToString();
    }

    /// <summary>Applies Kestrel's order: its own section, the URLs in code, those of the host, the ports, and its default.</summary>
    private static string[] Configured(IServiceProvider services)
    {
        if (services.GetService<IServer>() is null) return [];
        IConfiguration settings = services.GetRequiredService<IConfiguration>();
        string[] endpoints = KestrelEndpoints(settings.GetSection("Kestrel"));
        bool prefersHost = settings[WebHostDefaults.PreferHostingUrlsKey]?.ToUpperInvariant() is "TRUE" or "1";
        string[][] sources =
        [
            prefersHost ? [] : endpoints,
            AddressesOf(services),
            List(WebHostDefaults.ServerUrlsKey),
            [
                .. List(WebHostDefaults.HttpPortsKey).Select(port => $"http://*:{port}"),
                .. List(WebHostDefaults.HttpsPortsKey).Select(port => $"https://*:{port}"),
            ],
            endpoints,
        ];
        return sources.FirstOrDefault(urls => urls.Length > 0) ?? [KestrelDefault];

        string[] List(string key) =>
            settings[key]?.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
    }

    /// <summary>
    /// Returns the URLs in Kestrel's configuration. An endpoint for gRPC without TLS refuses HTTP/1, so it is used only if there is no
    /// other.
    /// </summary>
    private static string[] KestrelEndpoints(IConfiguration kestrel)
    {
        IConfigurationSection[] all = [.. kestrel.GetSection("Endpoints").GetChildren()];
        IConfigurationSection[] usable = Array.FindAll(all, endpoint => !NeedsHttp2(endpoint));
        return [.. (usable is [] ? all : usable).Select(endpoint => endpoint["Url"]).OfType<string>()];

        bool NeedsHttp2(IConfigurationSection endpoint) =>
            (endpoint["Protocols"] ?? kestrel["EndpointDefaults:Protocols"])?.Contains("Http1", StringComparison.OrdinalIgnoreCase) == false
            && endpoint["Url"]?.StartsWith("http:", StringComparison.OrdinalIgnoreCase) == true;
    }

    /// <summary>Before the server starts, these are the URLs that the application has added in code.</summary>
    private static string[] AddressesOf(IServiceProvider services) =>
        [.. services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses ?? []];
}
