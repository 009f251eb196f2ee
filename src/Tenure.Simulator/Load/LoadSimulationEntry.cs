namespace Tenure.Simulator.Load;

/// <summary>Like <see cref="SimulationEntry"/>, for a cluster under load.</summary>
public static class LoadSimulationEntry
{
    /// <inheritdoc cref="SimulationEntry.Run"/>
    public static string Run(ulong seed) =>
        LoadSimulation.Run(seed).Violation is { } violation ? $"{violation.Checker}|{violation.Text}" : "";
}
