namespace Tenure;

/// <summary>The options of <c>AddTenure</c>. All modules of an application share them.</summary>
public sealed class TenureOptions
{
    /// <summary>Whether Tenure creates its tables when they are missing; by default true. Turn it off if you apply a script.</summary>
    public bool CreateTables
    {
        get => Fence.CreatesTables;
        set => Fence.CreatesTables = value;
    }

    /// <summary>The table of the fences, and whether only tenants have databases.</summary>
    public SqlFenceOptions Fence { get; } = new() { AddsRows = true, CreatesTables = true };
}
