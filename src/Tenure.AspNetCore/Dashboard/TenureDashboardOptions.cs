namespace Tenure;

/// <summary>The options of <c>MapTenure</c>.</summary>
public sealed class TenureDashboardOptions
{
    /// <summary>Whether the page offers no actions, and its API refuses them.</summary>
    public bool ReadOnly { get; set; }
}
