// The contracts mostly wait for leases, so more classes run at once than there are cores.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
