namespace Tenure;

/// <summary>The options of <c>RunAtStartup</c> and <c>MigrateAtStartup</c> of <c>AddTenure</c>.</summary>
public sealed class StartupStepOptions
{
    /// <summary>If set, no replica runs the step again after it has succeeded for this version.</summary>
    public string? Version { get; set; }

    /// <summary>How long this replica waits for its turn; by default ten minutes. It does not limit the step.</summary>
    public TimeSpan? WaitTimeout { get; set; }
}

/// <summary>The options of <c>SeedAtStartup</c>.</summary>
public sealed class SeedOptions
{
    /// <inheritdoc cref="StartupStepOptions.WaitTimeout"/>
    public TimeSpan? WaitTimeout { get; set; }
}
