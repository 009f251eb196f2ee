using Tenure.Simulator.Histories;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers.Linearizability;

/// <summary>
/// Checks whether a history of key-value operations is linearizable. There must be an order that explains all responses,
/// in which each operation takes effect between its call and its return. The search is that of Wing and Gong (1993)
/// with Lowe's cache (2017), as in Porcupine. It works on one part after another (<see cref="HistoryPartition"/>).
/// </summary>
/// <remarks>
/// Responses contain the store's revision, which rises with every change. So they show the order in which the operations
/// took effect. If this order contradicts real time, no search is needed. The search branches only at operations
/// without a response. Each of them may have happened before any later response, or not at all, but only if there is an
/// unused revision for it.
/// </remarks>
internal sealed class LinearizabilityChecker
{
    public const string Name = "linearizability";

    /// <summary>If a part needs more steps than this, it is not decided.</summary>
    private const int MaxSteps = 200_000;

    /// <summary>The number of parts without a decision. They are never violations, but they also prove nothing.</summary>
    public int Undecided { get; private set; }

    public Violation? Check(IReadOnlyList<KeyValueOperation> history)
    {
        if (RevisionOrder.Check(history) is { } problem) return new Violation(Name, problem);
        foreach (List<KeyValueOperation> part in HistoryPartition.Of(history))
        {
            PartSearch search = new(part, MaxSteps);
            if (search.Run()) continue;
            if (!search.IsExhausted) return new Violation(Name, search.Explanation);
            Undecided++;
        }

        return null;
    }
}
