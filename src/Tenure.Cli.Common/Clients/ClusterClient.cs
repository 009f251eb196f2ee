using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Cli.Parsing;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Clients;

/// <summary>Sends the requests of an operator's command to a cluster, at the given client URLs.</summary>
internal sealed class ClusterClient : IDisposable
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    private readonly EtcdOptions _access;
    private readonly TimeSpan _timeout;
    private readonly ConcurrentDictionary<string, MemberClient> _members = [];

    public ClusterClient(IEnumerable<string> endpoints, TimeSpan? timeout = null)
        : this(new EtcdOptions(), endpoints, timeout)
    {
    }

    /// <param name="access">The files with the certificates.</param>
    /// <param name="logsIn">Whether calls come from the user in etcdctl's variables. A login needs a quorum.</param>
    private ClusterClient(EtcdOptions access, IEnumerable<string> endpoints, TimeSpan? timeout, bool logsIn = false)
    {
        _access = access;
        _timeout = timeout ?? DefaultTimeout;
        Endpoints = [.. endpoints.Select(text =>
            access.TryReach(text, out Uri? url) ? $"{new ServerUrl(url!.Host.Trim('[', ']'), url.Port, url.Scheme == "https")}" : text)];
        Etcd = EtcdClient.Connect(OptionsOf(logsIn), ElectionRuntime.Of(TimeProvider.System), NullLogger.Instance);
    }

    /// <summary>The URLs of the members that are queried.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <summary>The client for single calls. Any member may respond.</summary>
    public EtcdClient Etcd { get; }

    /// <summary>The certificates and the user, for a connection of the caller's own to one of the endpoints.</summary>
    public EtcdOptions Access => OptionsOf(logsIn: true);

    /// <summary>The same without the user.</summary>
    public EtcdOptions AnonymousAccess => OptionsOf(logsIn: false);

    /// <summary>Uses the certificates in the variables of etcd's own client.</summary>
    /// <exception cref="CommandFailedException">A variable or a file is not valid.</exception>
    public static ClusterClient Open(string[] endpoints, TimeSpan? timeout = null, bool logsIn = false)
    {
        // Without TLS, the variables have no meaning. They may be set for other clusters.
        bool isPlain = endpoints.All(url => url.StartsWith("http://", StringComparison.OrdinalIgnoreCase));
        if (isPlain) return new ClusterClient(new EtcdOptions(), endpoints, timeout, logsIn);
        EtcdOptions access = EtcdctlVariables.OfCertificates(endpoints);
        return new ClusterClient(access, access.Endpoints, timeout, logsIn);
    }

    /// <summary>
    /// Returns a client for a change at one member. Anybody may listen at an advertised URL, so only a typed or a
    /// verified one gets the password.
    /// </summary>
    public MemberClient At(string url, TimeSpan timeout)
    {
        bool logsIn = Endpoints.Contains(url) || url.StartsWith("https://", StringComparison.Ordinal);
        return Member(url, timeout, logsIn ? MemberClient.CredentialsOf(OptionsOf(logsIn: true)) : null);
    }

    /// <summary>Lists the members of the cluster, and then reads the status of each.</summary>
    public async Task<ClusterView> ViewAsync(CancellationToken cancellationToken)
    {
        MemberListResponse cluster = await MembersAsync(cancellationToken);
        MemberResponse[] named = await StatusAsync(Endpoints, cancellationToken);
        MemberResponse[] others = await StatusAsync(ClusterView.OtherUrls(cluster, named), cancellationToken);
        return ClusterView.Of(cluster, [.. named, .. others]);
    }

    /// <summary>Reads the status at each URL, all at the same time.</summary>
    public Task<MemberResponse[]> StatusAsync(IEnumerable<string> urls, CancellationToken cancellationToken) =>
        Task.WhenAll(urls.Select(url => _access.TryReach(url, out _)
            ? _members.GetOrAdd(url, _ => Member(url, _timeout, credentials: null)).StatusAsync(cancellationToken)
            : Task.FromResult(new MemberResponse(url, Status: null, TimeSpan.Zero, "it is not an HTTP URL"))));

    public void Dispose()
    {
        Etcd.Dispose();
        foreach (MemberClient member in _members.Values) member.Dispose();
    }

    private MemberClient Member(string url, TimeSpan timeout, EtcdCredentials? credentials) =>
        _access.TryReach(url, out Uri? address)
            ? new MemberClient(address!, timeout, _access.LoadSecurity(), credentials) { Url = url }
            : throw new ArgumentException($"'{url}' is not a valid endpoint.", nameof(url));

    /// <summary>Returns an empty list if no member can list the members.</summary>
    private async Task<MemberListResponse> MembersAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Etcd.MemberListAsync(cancellationToken);
        }
        catch (EtcdException exception) when (exception.IsTransient)
        {
            return new MemberListResponse();
        }
    }

    private EtcdOptions OptionsOf(bool logsIn)
    {
        var options = new EtcdOptions
        {
            AttemptTimeout = _timeout,
            DiscoverMembers = false,
            TrustedCaFile = _access.TrustedCaFile,
            CertificateFile = _access.CertificateFile,
            KeyFile = _access.KeyFile,
        };
        if (logsIn) (options.UserName, options.Password) = new EtcdctlVariables(Environment.GetEnvironmentVariable).User();
        foreach (string url in Endpoints) options.Endpoints.Add(url);
        return options;
    }
}
