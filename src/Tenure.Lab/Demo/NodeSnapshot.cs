using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo;

/// <summary>What a node last reported about the cluster's leader.</summary>
/// <param name="Process">The process that reported it. After a kill the node has a new process, and what the old one reported
/// no longer counts.</param>
/// <param name="Leader">The node that this node takes for the leader, or null.</param>
internal readonly record struct NodeSnapshot(int? Process, string? Leader, ulong Term)
{
    public bool Leads(string node) => Leader == node;

    /// <summary>The events at this node between its last response and this one.</summary>
    public IEnumerable<DemoEvent> Since(NodeSnapshot last, string node)
    {
        if (this == last) yield break;
        if (Leads(node)) yield return new Elected(node, Term);
        else if (last.Leads(node) && last.Process == Process) yield return new SteppedDown(node, last.Term);
        if (!Leads(node) && Leader is not null) yield return new Following(node, Leader, Term);
    }
}
