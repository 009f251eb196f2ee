namespace Tenure;

/// <summary>Creates the scope of a run: the first one of its leadership, or one below that.</summary>
internal interface IWorkScopeFactory
{
    WorkScope CreateScope(RunContext run);
}
