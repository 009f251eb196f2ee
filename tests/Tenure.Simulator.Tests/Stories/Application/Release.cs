namespace Tenure.Simulator.Tests.Stories;

internal enum Presence
{
    Enabled,
    Disabled,

    /// <summary>That is also what a rename without <c>FormerName</c> does to the job.</summary>
    Undeclared,
}

/// <summary>The job, as one version of the application has it. A tenant has its schedule in a table instead.</summary>
internal sealed record Release(Rhythm Rhythm, Presence Presence = Presence.Enabled, bool IsRenamed = false)
{
    public const string FirstName = "bill";
    public const string Tenant = "acme";

    public string Name => IsRenamed ? "invoice" : FirstName;

    public override string ToString() => $"{Name} '{Rhythm}', {Presence}";
}
