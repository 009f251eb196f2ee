using System.Net.Security;
using Tenure.Connections;

namespace Tenure.Consul;

/// <summary>The connections to all agents, with the present credentials. The elections of a host share them.</summary>
internal sealed class ConsulAgents : IDisposable
{
    private readonly ConsulOptions _options;
    private readonly string[] _addresses;
    private readonly ReloadingTls _tls;
    private readonly Lock _gate = new();
    private ConsulCredentials _credentials;
    private volatile ConsulAgent[] _all;
    private ConsulAgent[] _former = [];
    private bool _isDisposed;

    /// <param name="options">Valid options.</param>
    /// <param name="time">The clock for the timeouts.</param>
    public ConsulAgents(ConsulOptions options, TimeProvider time)
    {
        _options = options;
        _addresses = [.. options.Addresses];
        _tls = new ReloadingTls(options.TlsFiles);
        _credentials = new ConsulCredentials(options.Token, options.UserName, options.Password, _tls.Current);
        _all = Connect();
        Timeouts = new AttemptTimeouts(options.AttemptTimeout, isFixed: options.GivenAttemptTimeout is not null, () => _all.Length, time);
    }

    /// <summary>Each change of the credentials replaces the agents, in the same order.</summary>
    public IReadOnlyList<ConsulAgent> All => _all;

    public AttemptTimeouts Timeouts { get; }

    /// <summary>The index at which a new candidate begins, so that it does not try a failed agent first.</summary>
    public int LastResponder { get; set; }

    /// <summary>Reads the credentials again, which may block. Requests with the former ones may finish.</summary>
    public void Reload()
    {
        lock (_gate)
        {
            if (_isDisposed) return;
            ConsulCredentials latest = _options.Latest?.Invoke() is { } options
                ? new ConsulCredentials(options.Token, options.UserName, options.Password, _tls.Reload())
                : _credentials with { Security = _tls.Reload() };
            if (latest == _credentials) return;
            foreach (ConsulAgent agent in _former) agent.Dispose();
            _former = _all;
            _credentials = latest;
            _all = Connect();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            foreach (ConsulAgent agent in _all.Concat(_former)) agent.Dispose();
        }
    }

    private ConsulAgent[] Connect() => [.. _addresses.Select(address => new ConsulAgent(address, _options.TlsServerName, _credentials))];
}

/// <summary>What identifies the client to an agent.</summary>
internal sealed record ConsulCredentials(string? Token, string? UserName, string? Password, SslClientAuthenticationOptions Security);
