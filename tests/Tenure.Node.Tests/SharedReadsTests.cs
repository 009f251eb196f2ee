using Tenure.Store;

namespace Tenure.Node.Tests;

public sealed class SharedReadsTests
{
    [Fact]
    public async Task Reads_share_requests_and_each_sees_the_writes_from_before_it_began()
    {
        const int Readers = 200, Rounds = 50;
        StoreMachine store = new();
        int requests = 0;
        SharedReads reads = new(async _ =>
        {
            Interlocked.Increment(ref requests);
            StoreRoot root = store.Root;
            await Task.Yield();
            return root;
        });

        await Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => Task.Run(async () =>
        {
            for (int round = 0; round < Rounds; round++)
            {
                await Task.Yield();
                Revision written;
                lock (store) written = store.Apply(new PutCommand(Bytes.Utf8("key"), Bytes.Empty)).Revision;
                (await reads.ReadAsync(CancellationToken.None)).Revision.ShouldBeGreaterThanOrEqualTo(written);
            }
        })));

        requests.ShouldBeLessThan(Readers * Rounds);
    }
}
