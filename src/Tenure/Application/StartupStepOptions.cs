namespace Tenure;

/// <summary>The options of a startup step of <c>AddTenure</c>.</summary>
public sealed class StartupStepOptions
{
    /// <summary>If set, no replica runs the step again after it has succeeded for this version.</summary>
    public string? Version { get; set; }

    /// <summary>How long this replica waits for its turn; by default ten minutes. It does not limit the step.</summary>
    public TimeSpan? WaitTimeout { get; set; }

    internal static StartupStepOptions From(Action<StartupStepOptions>? configure)
    {
        StartupStepOptions options = new();
        configure?.Invoke(options);
        return options;
    }
}
