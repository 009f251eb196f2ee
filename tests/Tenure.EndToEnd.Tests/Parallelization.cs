// Most of these tests wait for elections and timeouts, so more of them than the machine has cores can run at once.
[assembly: CollectionBehavior(MaxParallelThreads = 6)]
[assembly: TestCollectionOrderer("Tenure.EndToEnd.Tests.LongestFirst", "Tenure.EndToEnd.Tests")]
