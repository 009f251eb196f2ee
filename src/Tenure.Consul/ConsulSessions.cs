namespace Tenure.Consul;

/// <summary>
/// Creates, renews and ends the sessions of one election's candidates. The sessions depend on no health check. With
/// Consul's default check, other nodes could invalidate a session because they think that this node has failed, while
/// its leader still considers itself leader. Without the check, a session ends when its time is over, and the leader
/// measures the same time. A session also ends if the agent's node is removed; the lock-delay protects against that.
/// </summary>
/// <param name="name">A name for people who inspect the sessions.</param>
internal sealed class ConsulSessions(string name, SessionTerms terms, ConsulClient client)
{
    public const string RenewalPath = "/v1/session/renew/";

    private readonly SessionRequest _request = new(name, GoDuration.Of(terms.Ttl), GoDuration.Of(terms.LockDelay), "release", [], []);

    /// <summary>
    /// Creates a session. If the response is lost, nobody knows the session's id, and the session expires. For the same
    /// reason the call cannot be cancelled.
    /// </summary>
    public async Task<string> CreateAsync()
    {
        ConsulResponse response = await client.PutAsync(
            "/v1/session/create", _request, ConsulMessages.Default.SessionRequest, CancellationToken.None);
        return response.Read(ConsulMessages.Default.SessionCreated).ID
            ?? throw response.Errors.NotConsul("it created a session without an id");
    }

    /// <summary>Renews the session. Returns false if the session no longer exists.</summary>
    public async Task<bool> RenewAsync(string session, CancellationToken cancellationToken) =>
        (await client.PutAsync(RenewalPath + session, cancellationToken)).IsFound;

    /// <summary>Ends the session if it still exists.</summary>
    public Task DestroyAsync(string session, CancellationToken cancellationToken) =>
        client.PutAsync($"/v1/session/destroy/{session}", cancellationToken);
}
