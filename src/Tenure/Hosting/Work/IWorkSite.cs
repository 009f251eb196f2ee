using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>What surrounds the work of a leadership. A host has it from its container, and the simulator has its own.</summary>
internal interface IWorkSite
{
    /// <summary>The fences to raise before the work starts.</summary>
    IReadOnlyList<IFence> Fences { get; }

    /// <summary>Null if the work gets no services.</summary>
    IWorkScopeFactory? Scopes { get; }

    /// <summary>Receives the lines about how the work has ended.</summary>
    ILogger Logger { get; }
}
