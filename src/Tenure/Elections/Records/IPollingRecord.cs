namespace Tenure.Records;

/// <summary>A record whose wait also polls its version, more cheaply than a <see cref="ServiceRecord"/> can read it.</summary>
internal interface IPollingRecord : IVersionedObject
{
    TimeSpan PollInterval { get; }
}
