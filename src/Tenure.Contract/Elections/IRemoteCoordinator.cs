namespace Tenure.Contract;

/// <summary>A backend in its own processes, which a test may stop or kill.</summary>
public interface IRemoteCoordinator : ICoordinator
{
    /// <summary>The port on this machine where one of the processes listens. A <see cref="Relay"/> can connect to it.</summary>
    int Port { get; }

    /// <summary>Creates a candidate that reaches the service only through this port of this machine.</summary>
    /// <param name="election">The election's name.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="port">The port of a <see cref="Relay"/>.</param>
    LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port);

    /// <summary>Stops all processes of the service with SIGSTOP. Their connections stay open.</summary>
    Task PauseAsync();

    /// <summary>Continues the processes with SIGCONT.</summary>
    Task ResumeAsync();

    /// <summary>Kills all processes with SIGKILL and starts them again with their data. Returns when they are ready.</summary>
    Task RestartAsync();
}
