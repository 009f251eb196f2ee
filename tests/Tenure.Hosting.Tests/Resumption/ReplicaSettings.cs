namespace Tenure.Hosting.Tests.Resumption;

/// <summary>How a replica of the drill is deployed.</summary>
/// <param name="Row">Its work and its backend.</param>
/// <param name="Name">That of its database and its election.</param>
/// <param name="Id">Its candidate's.</param>
/// <param name="Lease">The only timeout that is not the default.</param>
/// <param name="DatabasePort">Where it reaches the database.</param>
/// <param name="BackendPort">Where it reaches Redis or <c>tenure serve</c>.</param>
internal sealed record ReplicaSettings(DrillRow Row, string Name, string Id, TimeSpan Lease, int DatabasePort, int BackendPort)
{
    public string Endpoint => $"127.0.0.1:{BackendPort}";

    public void Configure(LeaderElectionOptions options)
    {
        (options.CandidateId, options.LeaseDuration) = (Id, Lease);

        // The warm-up writes, so a late one would lead the standby away from a member that lags.
        options.WarmUp = !Row.Lags;
    }
}
