namespace Tenure.Cli.Doctor;

/// <summary>How much a finding hurts, the least first.</summary>
internal enum Severity
{
    /// <summary>It was checked, and is well.</summary>
    Ok,

    /// <summary>It could not be checked.</summary>
    Unknown,

    /// <summary>The operator should know it, but nothing will hurt because of it alone.</summary>
    Note,

    /// <summary>It will hurt: after the next failure, or with more load.</summary>
    Danger,

    /// <summary>It hurts now.</summary>
    Broken,
}

/// <summary>What one check says about one thing.</summary>
/// <param name="Seen">What was seen, with the measured value.</param>
internal sealed record Finding(Severity Severity, string Seen)
{
    /// <summary>The check's name in the manual.</summary>
    public string Check { get; init; } = "";

    /// <summary>The member, key or election that this is about; null for the whole cluster.</summary>
    public string? Subject { get; init; }

    /// <summary>The single things behind what was seen, if it counts several.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The rule that is broken, with its limit.</summary>
    public string? Rule { get; init; }

    /// <summary>What the operator can do.</summary>
    public string? Advice { get; init; }

    /// <summary>A page with details.</summary>
    public string? Reference { get; init; }

    public static Finding Ok(string seen) => new(Severity.Ok, seen);

    public static Finding Unknown(string reason) => new(Severity.Unknown, reason);
}
