// Most classes wait for leases and processes. With more of them at once, two cores would be late for renewals.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer("Tenure.Testing.LongestFirst", "Tenure.Testing")]
