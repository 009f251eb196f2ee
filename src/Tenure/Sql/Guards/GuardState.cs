namespace Tenure;

/// <summary>What a database shows of a table's guard.</summary>
internal enum GuardState
{
    Present,

    /// <summary>A trigger does not exist, is disabled, or belongs to another table.</summary>
    Missing,

    /// <summary>The triggers exist, but this user may not see to which table they belong.</summary>
    Hidden,
}
