using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>What surrounds the work of a leadership. A host has it from its container, and the simulator has its own.</summary>
internal interface IWorkSite
{
    /// <summary>The fences that all of its elections have.</summary>
    IReadOnlyList<IFence> Fences { get; }

    /// <summary>Null if the work gets no services.</summary>
    IWorkScopeFactory? Scopes { get; }

    /// <summary>Receives the lines about how the work has ended.</summary>
    ILogger Logger { get; }

    /// <summary>Returns the fences to raise before the work of one election starts.</summary>
    IReadOnlyList<IFence> FencesOf(string election) => Fences;
}
