namespace Tenure;

/// <summary>The options of a service whose credentials may change while the process runs.</summary>
internal interface IRotatingCredentials<in TOptions>
{
    /// <summary>Names the source of later credentials. It may block, and returns valid options.</summary>
    void Follow(Func<TOptions> latest);
}
