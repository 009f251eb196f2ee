using System.Net;
using System.Security.Cryptography.X509Certificates;
using Tenure.Certificates;

namespace Tenure.Kubernetes.Configuration;

/// <summary>The address of the API server, and the client's credentials.</summary>
internal sealed class Access : IDisposable
{
    /// <summary>The default namespace of a kubeconfig's context and of a pod.</summary>
    private const string DefaultNamespace = "default";

    private readonly Lock _gate = new();
    private volatile Credentials? _reloaded;

    /// <summary>Where these settings were found, for messages.</summary>
    public required string Source { get; init; }

    /// <summary>The server's address. It may have a path, and ends with a slash.</summary>
    public required Uri Server { get; init; }

    public required IWebProxy Proxy { get; init; }

    public string? Namespace { get; init; }

    /// <summary>The trusted certificates; null for the system's trusted certificates.</summary>
    public X509Certificate2Collection? Authorities { get; set; }

    /// <summary>
    /// The name that the server's certificate must have, if it differs from the host name in the address. The framework
    /// takes this name from the request's Host header, and offers no other way.
    /// </summary>
    public string? TlsServerName { get; init; }

    public OwnCertificate? ClientCertificate { get; init; }

    public string? Token { get; init; }

    /// <summary>
    /// The file with the token. It has priority over <see cref="Token"/>. The client reads the file for every request,
    /// because its owner replaces the token before it expires.
    /// </summary>
    public string? TokenFile { get; init; }

    /// <summary>The plugin that provides the credentials if none of the settings above does.</summary>
    public CredentialPlugin? Plugin { get; init; }

    /// <summary>The headers that ask the server to treat the request as another user's.</summary>
    public IReadOnlyList<(string Header, string Value)> Impersonation { get; init; } = [];

    /// <summary>Reads the kubeconfig or the service account again.</summary>
    public required Func<Access> ReadAgain { get; init; }

    public bool CredentialsCanChange => TokenFile is not null || Plugin is not null;

    /// <summary>Whether credentials may be sent. As in kubectl, they are never sent without encryption.</summary>
    public bool MaySendCredentials => Server.Scheme == Uri.UriSchemeHttps;

    /// <summary>The credentials in the kubeconfig when it was last read.</summary>
    public Credentials Stored => _reloaded ?? new Credentials(Token, ClientCertificate);

    /// <summary>
    /// Finds the settings: first those in the options, then those that kubectl would find, and in a pod its service
    /// account.
    /// </summary>
    /// <exception cref="ConfigurationException">There are no settings, or they cannot be used.</exception>
    public static Access Find(KubernetesOptions options)
    {
        Machine machine = options.Machine;
        if ((options.KubeConfig ?? machine.Variable("KUBECONFIG")) is { Length: > 0 } list)
            return KubeConfig.Read(list, machine).Access(options.Context);

        string own = Path.Combine(machine.Home, ".kube", "config");
        if (File.Exists(own)) return KubeConfig.Read(own, machine).Access(options.Context);
        if (options.Context is not null)
            throw new ConfigurationException(
                $"the option Context is '{options.Context}', but there is no kubeconfig: neither KUBECONFIG nor {own}");
        return Pod.Access(machine)
            ?? throw new ConfigurationException(
                $"there is no kubeconfig, neither KUBECONFIG nor {own}, and this process is not in a pod: "
                + "KUBERNETES_SERVICE_HOST is not set");
    }

    /// <summary>The namespace of the Lease.</summary>
    public string NamespaceOf(KubernetesOptions options) => options.Namespace ?? Namespace ?? DefaultNamespace;

    /// <exception cref="ConfigurationException">There are no credentials at the moment.</exception>
    public async Task<Credentials> ReadCredentialsAsync(CancellationToken cancellationToken)
    {
        if (!MaySendCredentials) return Credentials.None;
        if (Plugin is not null) return await Plugin.GetAsync(cancellationToken);
        return TokenFile is null ? Stored : Stored with { Token = ReadToken(TokenFile) };
    }

    /// <summary>
    /// Takes the token and the client certificate from the kubeconfig as it is now, if that still names the same server.
    /// Returns whether they differ from those that the server refused. It may block.
    /// </summary>
    public bool ReloadCredentials(Credentials refused)
    {
        if (Plugin is not null) return false;
        lock (_gate)
        {
            if (Stored != refused) return true; // Another request was refused first, and has reloaded them.
            try
            {
                Access latest = ReadAgain();
                bool isNew = latest.Server == Server
                    && (latest.Token, latest.ClientCertificate?.Thumbprint) != (Stored.Token, Stored.Certificate?.Thumbprint);
                if (isNew) _reloaded = latest.Stored;
                else latest.Dispose();
                return isNew;
            }
            catch (ConfigurationException)
            {
                return false; // Somebody may be writing the files at this moment.
            }
        }
    }

    /// <summary>Takes the trusted certificates from the files as they are now, if those still name the same server. It may block.</summary>
    public X509Certificate2Collection? ReloadAuthorities()
    {
        try
        {
            using Access latest = ReadAgain();
            if (latest.Server == Server && latest.Authorities is not null) Authorities = latest.Authorities;
        }
        catch (ConfigurationException)
        {
            // Somebody may be writing the files at this moment. The former certificates may still work.
        }

        return Authorities;
    }

    public void Dispose()
    {
        ClientCertificate?.Dispose();
        _reloaded?.Certificate?.Dispose();
    }

    /// <summary>The file is small. An asynchronous read would make each renewal wait for the thread pool.</summary>
    private static string ReadToken(string path)
    {
        try
        {
            // Somebody may be writing the file at this moment. Without a token the server would treat us as another
            // user.
            string token = File.ReadAllText(path).Trim();
            return token.Length > 0 ? token : throw new ConfigurationException($"{path}: the file contains no token");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"{path}: cannot read the token: {exception.Message.TrimEnd('.')}", exception);
        }
    }
}
