namespace Tenure.Tests.ZooKeeper;

/// <summary>The start of a server costs more than the tests of most classes, so these share one.</summary>
[CollectionDefinition(nameof(OneZooKeeper))]
public sealed class OneZooKeeper : ICollectionFixture<ZooKeeperElectionTests.SharedServer>;
