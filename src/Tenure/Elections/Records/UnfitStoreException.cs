namespace Tenure.Records;

/// <summary>The record's content or the store's settings rule out an election. For the command, that is bad input.</summary>
internal sealed class UnfitStoreException(string message, Exception? inner)
    : LeaderElectionException(message, isTransient: false, inner);
