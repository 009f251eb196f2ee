/// <summary>A sender and its receiver disagree. The health check names the type, which sets this apart from an outage.</summary>
sealed class OutOfSyncException(string problem) : Exception($"{problem}. See docs/fences/relay.md#recovery.");
