namespace Tenure.Lab.Demo.Workers;

/// <summary>
/// The records behind a fence. The fence refuses an old leader's record, even if that worker still assumes that it
/// leads.
/// </summary>
internal sealed class FencedRecords(FencedDirectory directory) : RecordLog
{
    public override bool IsFenced => true;

    public override async Task<long> TakeOverAsync(FencingToken token)
    {
        // Raises the fence before the first read. Otherwise an old leader's record could be written between our read
        // and our first write.
        await directory.RaiseAsync(token);
        return await NewestAsync();
    }

    // The loss of the leadership does not cancel a write that is under way: the fence decides whether the write is
    // accepted.
    protected override Task AppendAsync(byte[] line, FencingToken token) => directory.AppendAsync(FileName, line, token);

    protected override Task<byte[]> ReadBytesAsync() => directory.ReadAsync(FileName);
}
