namespace Tenure.Simulator.Network;

/// <summary>One of the two connections from one member's machine to another's.</summary>
internal readonly record struct Route(int From, int To, bool IsUrgent);
