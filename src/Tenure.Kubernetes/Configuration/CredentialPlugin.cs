namespace Tenure.Kubernetes.Configuration;

/// <summary>
/// Stores the credentials of a plugin. It runs the plugin to get new ones before the old ones expire, and when the server
/// refuses them. A plugin may need several seconds, which is longer than the timeout of one attempt. So only one
/// process runs at a time, and all callers wait for the same response.
/// </summary>
internal sealed class CredentialPlugin(PluginCommand command)
{
    /// <summary>After this part of the credentials' lifetime we request new ones, while the old ones still work.</summary>
    private const double Fresh = 0.75;

    private readonly Lock _gate = new();
    private Credentials? _known;
    private DateTimeOffset _due;
    private DateTimeOffset _end;
    private Task<Credentials>? _pending;

    /// <exception cref="ConfigurationException">The plugin has no credentials at the moment.</exception>
    public Task<Credentials> GetAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // The expiry is a time of day, so we must use the wall clock here.
            DateTimeOffset now = DateTimeOffset.UtcNow;
            if (_known is not null && now < _due) return Task.FromResult(_known);
            if (_pending is null or { IsCompleted: true }) _pending = Task.Run(RenewAsync, CancellationToken.None);
            return _known is not null && now < _end ? Task.FromResult(_known) : _pending.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The server refused these credentials, so they are removed.</summary>
    public void Refused(Credentials credentials)
    {
        lock (_gate)
        {
            if (_known == credentials) _known = null;
        }
    }

    private async Task<Credentials> RenewAsync()
    {
        PluginResponse? response = PluginResponse.Parse(await PluginProcess.RunAsync(command));
        if (response is not { Kind: "ExecCredential", Status: { } status } || response.ApiVersion != command.ApiVersion)
            throw Wrong($"must return an ExecCredential of {command.ApiVersion} that has a status");
        Credentials credentials = Read(status);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        lock (_gate)
        {
            _known = credentials;
            _end = status.ExpirationTimestamp ?? DateTimeOffset.MaxValue;
            _due = now + ((_end - now) * Fresh);
        }

        return credentials;
    }

    private Credentials Read(PluginStatus status) => (status.Token, status.ClientCertificateData, status.ClientKeyData) switch
    {
        ({ Length: > 0 } token, null or "", null or "") => new Credentials(token, null),
        (var token, { Length: > 0 } certificate, { Length: > 0 } key) =>
            new Credentials(token is "" ? null : token, Files.Certificate($"{command.Place}: {command.Program}", certificate, key)),
        _ => throw Wrong("must return a token, or with a certificate and its key"),
    };

    private ConfigurationException Wrong(string rule) => new($"{command.Place}: {command.Program} {rule}");
}
