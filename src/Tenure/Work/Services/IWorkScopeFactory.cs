namespace Tenure;

/// <summary>Creates scopes whose services carry a leadership: the first one of that leadership, or one below another scope.</summary>
internal interface IWorkScopeFactory
{
    WorkScope CreateScope(Leadership leadership);
}
