namespace Tenure;

/// <summary>The options of <c>MapTenure</c>.</summary>
public sealed class TenureDashboardOptions
{
    /// <summary>Whether the page offers no actions, and its API refuses them.</summary>
    public bool ReadOnly { get; set; }

    /// <summary>
    /// Whether the page and its API leave out the output of runs and all error messages, which can contain personal data or secrets.
    /// They still show the names of jobs and tenants, the types of errors and the kinds of problems.
    /// </summary>
    public bool HideOutputAndMessages { get; set; }

    /// <summary>
    /// Whether all replicas store the whole messages of their health problems in the backend, so that each page shows them. They
    /// can quote exceptions.
    /// </summary>
    public bool KeepErrorMessages { get; set; }
}
