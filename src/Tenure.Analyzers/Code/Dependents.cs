using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Determines which expressions depend on some source, directly or through variables.</summary>
internal sealed class Dependents
{
    private readonly HashSet<ISymbol> _variables = new(SymbolEqualityComparer.Default);
    private readonly Func<IOperation, bool> _isSource;
    private readonly bool _withParts;

    /// <param name="flows">How values move through the code.</param>
    /// <param name="isSource">Whether an operation is the source itself.</param>
    /// <param name="withParts">Whether an object depends on the source if only a part of the object does.</param>
    /// <param name="without">Flows that do not count.</param>
    public Dependents(Flows flows, Func<IOperation, bool> isSource, bool withParts, Func<Flow, bool>? without = null)
    {
        (_isSource, _withParts) = (isSource, withParts);
        List<Flow> others = [];
        foreach (Flow flow in flows.All.Where(flow => (withParts || flow.Member is null) && without?.Invoke(flow) != true))
        {
            if (flow.Parts.Any(IsSource)) Add(flow, flows);
            else others.Add(flow);
        }

        while (others.RemoveAll(flow => flow.Parts.Any(IsDependent) && Add(flow, flows)) > 0)
        {
            // Each round follows the values one step further.
        }
    }

    public bool Include(IOperation value) => value.DescendantsAndSelf().Any(part => IsSource(part) || IsDependent(part));

    /// <summary>Whether an object's initializer puts the value into a member. An address says what the whole object is for.</summary>
    private static bool IsInMember(IOperation value) => value.Parent switch
    {
        null => false,
        ISimpleAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation, Target: var member } =>
            !member.Type.Is("System", "Uri"),
        IMemberInitializerOperation => true,
        var outer => IsInMember(outer),
    };

    private bool IsSource(IOperation part) => _isSource(part) && Counts(part);

    private bool IsDependent(IOperation part) => part.Named() is { } variable && _variables.Contains(variable) && Counts(part);

    private bool Counts(IOperation part) => _withParts || !IsInMember(part);

    private bool Add(Flow flow, Flows flows)
    {
        foreach (ISymbol variable in flow.Member is null ? [flow.Variable] : flows.Owners(flow.Variable)) _variables.Add(variable);
        return true;
    }
}
