using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>Recognizes a request that a developer's own machine has sent, and no proxy or tunnel has passed on.</summary>
internal static class LocalRequest
{
    /// <summary>UseForwardedHeaders replaces the headers that it has applied with X-Original-*.</summary>
    private static readonly string[] ProxyHeaders = ["Forwarded", "Via", "X-Forwarded-", "X-Original-", "X-Real-IP"];

    public static bool IsDirect(HttpContext http)
    {
        // A Unix socket has no addresses either, but its client is usually a proxy.
        bool isInMemory = http.RequestServices.GetService<IServer>()?.GetType().FullName == "Microsoft.AspNetCore.TestHost.TestServer";
        IPAddress?[] ends = [http.Connection.RemoteIpAddress, http.Connection.LocalIpAddress];

        // By default, nginx adds no header. Before version 1.29.7, it speaks HTTP/1.0.
        bool isProxied = HttpProtocol.IsHttp10(http.Request.Protocol)
            || http.Request.Headers.Keys.Any(name => ProxyHeaders.Any(start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase)));
        return !isProxied && IsLocalName(http.Request.Host.Host) && ends.All(end => end is null ? isInMemory : IPAddress.IsLoopback(end));
    }

    /// <summary>Another site can let its own name resolve to this machine (DNS rebinding), but cannot change the Host header.</summary>
    private static bool IsLocalName(string host) => IPAddress.TryParse(host, out IPAddress? address)
        ? IPAddress.IsLoopback(address)
        : $".{host}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
}
