using System.Net;

namespace Tenure.Connections;

/// <summary>Sends all requests through one proxy, even requests for this machine.</summary>
internal sealed class FixedProxy(ProxyAddress address) : IWebProxy
{
    public ICredentials? Credentials { get; set; } = address.Credential;

    public Uri GetProxy(Uri destination) => address.Uri;

    public bool IsBypassed(Uri host) => false;
}
