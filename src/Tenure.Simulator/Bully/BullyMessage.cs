using Tenure.Raft;

namespace Tenure.Simulator.Bully;

/// <summary>The messages between processes. No message shows how old it is.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
internal abstract record BullyMessage(NodeId From, NodeId To);

/// <summary>"Do you live?", sent to every process with a higher id. A process that lives takes over the election.</summary>
internal sealed record Election(NodeId From, NodeId To) : BullyMessage(From, To);

/// <summary>"I live, and my id is higher than yours. Wait for the coordinator's message."</summary>
internal sealed record Answer(NodeId From, NodeId To) : BullyMessage(From, To);

/// <summary>"I am the coordinator", sent to every process with a lower id. The coordinator repeats it as a heartbeat.</summary>
internal sealed record Coordinator(NodeId From, NodeId To) : BullyMessage(From, To);
