using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace Tenure.Server.Connections;

/// <summary>
/// The buffers of all connections and calls. Without a host, Kestrel uses the shared array pool, which keeps too few of them
/// for a busy server. The pool of a host keeps any number, which the memory budget does not allow.
/// </summary>
/// <param name="maxIdleBytes">Further blocks that come back are left to the garbage collector.</param>
internal sealed class BlockPool(long maxIdleBytes) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 4096;

    private readonly ConcurrentQueue<Block> _idle = new();
    private long _idleBytes;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (!_idle.TryDequeue(out Block? block)) return new Block(this);
        Interlocked.Add(ref _idleBytes, -BlockBytes);
        return block;
    }

    protected override void Dispose(bool disposing) => _idle.Clear();

    private void Return(Block block)
    {
        if (Volatile.Read(ref _idleBytes) >= maxIdleBytes) return;
        Interlocked.Add(ref _idleBytes, BlockBytes);
        _idle.Enqueue(block);
    }

    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = new byte[BlockBytes];

        public void Dispose() => pool.Return(this);
    }
}
