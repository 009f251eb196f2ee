using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>A Kubernetes as the contract needs it. Who waits leaves no trace in a Lease, so it cannot count candidates.</summary>
internal sealed class KubernetesCoordinator(ApiServer server, Action<KubernetesOptions>? configure = null) : IRemoteCoordinator
{
    public int Port => new Uri(server.Address).Port;

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
        CreateCandidate(election, options, time, server.KubeConfig);

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port) =>
        CreateCandidate(election, options, TimeProvider.System, server.WriteKubeConfig(
            $"token: {ApiServer.Admin}",
            $"server: 'https://127.0.0.1:{port}', certificate-authority-data: {server.Certificates.AuthorityData}"));

    /// <summary>With <c>kubectl delete</c>, the hardest that an operator can do to it.</summary>
    public Task DeposeAsync(string election) => server.DeleteAsync(election);

    public Task<int?> CountCandidatesAsync(string election) => Task.FromResult<int?>(null);

    public Task PauseAsync() => server.PauseAsync();

    public Task ResumeAsync() => server.ResumeAsync();

    public async Task RestartAsync()
    {
        await server.KillAsync();
        await server.ServeAsync();
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
    private LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time, string kubeConfig)
    {
        KubernetesOptions kubernetes = new() { KubeConfig = kubeConfig };
        configure?.Invoke(kubernetes);
        return KubernetesElection.Create(election, kubernetes, options, time);
    }
}
