namespace Tenure.Records;

/// <summary>An adapter that hands its requests to a queue. No call blocks, so none needs a thread of its own.</summary>
internal interface IQueuedStore
{
    /// <inheritdoc cref="BackendCapabilities.BatchesRequests"/>
    bool BatchesRequests { get; }
}
