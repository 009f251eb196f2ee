namespace Tenure.Dashboard.Tests.Application;

/// <summary>A stand-in for a missing permission or a broken network.</summary>
internal sealed class FailingRecord(IVersionedObject record, Func<Exception?>? failure) : IVersionedObject
{
    public string Name => record.Name;

    private IVersionedObject Record => failure?.Invoke() is { } exception ? throw exception : record;

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => Record.ReadAsync(cancellationToken);

    public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
        Record.TryWriteAsync(content, expected, cancellationToken);
}
