namespace Tenure;

/// <summary>A fence that was added to the host, and itself stores the name of its election.</summary>
internal sealed record HostFence(IFence Fence, Func<string> ReadScope);
