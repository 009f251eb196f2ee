namespace Tenure;

/// <summary>What a migration is going to do about guards. Tables are written as in SQL.</summary>
/// <param name="Created">The guards that it creates or replaces.</param>
/// <param name="Dropped">The tables that lose their guard, and stay.</param>
/// <param name="NewFences">The tables of fences that it creates unless they exist.</param>
internal sealed record GuardPlan(List<TableGuard> Created, List<string> Dropped, List<string> NewFences);
