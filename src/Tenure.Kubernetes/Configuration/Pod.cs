using System.Net;
using System.Net.Sockets;

namespace Tenure.Kubernetes.Configuration;

/// <summary>The settings that a pod has for its cluster: two variables, and the folder of its service account.</summary>
internal static class Pod
{
    /// <summary>Returns null if this process is not in a pod.</summary>
    public static Access? Access(Machine machine)
    {
        if (machine.Variable("KUBERNETES_SERVICE_HOST") is not { Length: > 0 } host) return null;
        if (!int.TryParse(machine.Variable("KUBERNETES_SERVICE_PORT"), out int port) || port is <= 0 or > 65535)
            throw new ConfigurationException("KUBERNETES_SERVICE_HOST is set, but KUBERNETES_SERVICE_PORT is not a port");

        string token = machine.Account("token"), scope = machine.Account("namespace"), authority = machine.Account("ca.crt");
        if (!File.Exists(token))
            throw new ConfigurationException(
                $"this is a pod, but {token} is missing: its spec must not set automountServiceAccountToken to false");
        return new Access
        {
            Source = $"the service account in {machine.ServiceAccount}",
            Server = new UriBuilder("https", Bracketed(host), port).Uri,
            Namespace = File.Exists(scope) ? Files.Text(scope).Trim() : null,
            Proxy = machine.Proxy(),
            Authorities = Files.Authorities(authority, Files.Text(authority)),
            TokenFile = token,
            ReadAgain = () => Access(machine) ?? throw new ConfigurationException("KUBERNETES_SERVICE_HOST is no longer set"),
        };
    }

    private static string Bracketed(string host) =>
        IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{host}]" : host;
}
