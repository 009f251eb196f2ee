using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace Tenure.Server.Connections;

/// <summary>
/// The buffers of all connections and calls. Without a host, Kestrel uses the shared array pool, which keeps too few of them
/// for a busy server. The pool of a host keeps any number, which the memory budget does not allow.
/// </summary>
/// <param name="maxIdleBytes">Further blocks that come back are left to the garbage collector.</param>
internal sealed class BlockPool(long maxIdleBytes) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    /// <summary>Each block costs its pipe the same work, so a writer of many bytes asks for this size.</summary>
    public const int LargeBytes = 16 << 10;

    private const int SmallBytes = 4096;

    private readonly FreeList _small = new(SmallBytes, maxIdleBytes / 2);
    private readonly FreeList _large = new(LargeBytes, maxIdleBytes / 2);

    public override int MaxBufferSize => LargeBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, LargeBytes);
        return (minBufferSize > SmallBytes ? _large : _small).Rent();
    }

    protected override void Dispose(bool disposing)
    {
        // The blocks are managed arrays.
    }

    /// <summary>The idle blocks of one size. The last one that came back is rented first, because the CPU's cache has it.</summary>
    private sealed class FreeList(int blockBytes, long maxBytes)
    {
        private readonly Lock _gate = new();
        private readonly Stack<Block> _idle = new();

        public Block Rent()
        {
            lock (_gate)
            {
                if (_idle.TryPop(out Block? block)) return block;
            }

            return new Block(this, new byte[blockBytes]);
        }

        public void Return(Block block)
        {
            lock (_gate)
            {
                if ((long)_idle.Count * blockBytes < maxBytes) _idle.Push(block);
            }
        }
    }

    private sealed class Block(FreeList list, byte[] bytes) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => bytes;

        public void Dispose() => list.Return(this);
    }
}
