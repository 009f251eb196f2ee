// Most of these tests wait for elections and timeouts, so more of them than the machine has cores can run at once.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer("Tenure.Testing.LongestFirst", "Tenure.Testing")]
