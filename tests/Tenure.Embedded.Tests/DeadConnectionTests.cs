using Tenure.Node.Peers;
using Tenure.Node.Tests.Peers;

namespace Tenure.Embedded.Tests;

[Trait("Category", "All")]
public sealed class DeadConnectionTests() : DeadConnectionSuite(PeerStreams.Plain.With(new BlockingPeerSockets()));
