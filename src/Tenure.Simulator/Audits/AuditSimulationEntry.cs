namespace Tenure.Simulator.Audits;

/// <summary>Like <see cref="SimulationEntry"/>, for the audit of scheduled jobs.</summary>
public static class AuditSimulationEntry
{
    /// <inheritdoc cref="SimulationEntry.Run"/>
    public static string Run(ulong seed) =>
        AuditSimulation.Run(seed).Violation is { } violation ? $"{violation.Checker}|{violation.Text}" : "";
}
