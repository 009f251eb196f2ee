using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;

namespace Tenure;

/// <summary>The host's distributed cache, which reads and writes outside the caller's run.</summary>
internal class OutsideCache(IDistributedCache own) : IDistributedCache
{
    /// <summary>The caches in memory and in Redis send no SQL, and <c>HybridCache</c> recognizes the first by its class.</summary>
    public static IDistributedCache Over(IDistributedCache own) => own switch
    {
        _ when own.GetType().Namespace is "Microsoft.Extensions.Caching.Distributed" or "Microsoft.Extensions.Caching.StackExchangeRedis" =>
            own,
        IBufferDistributedCache buffered => new Buffered(buffered),
        _ => new OutsideCache(own),
    };

    public byte[]? Get(string key)
    {
        using (RunFlow.SuppressForFramework()) return own.Get(key);
    }

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        using (RunFlow.SuppressForFramework()) return own.GetAsync(key, token);
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options)
    {
        using (RunFlow.SuppressForFramework()) own.Set(key, value, options);
    }

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        using (RunFlow.SuppressForFramework()) return own.SetAsync(key, value, options, token);
    }

    public void Refresh(string key)
    {
        using (RunFlow.SuppressForFramework()) own.Refresh(key);
    }

    public Task RefreshAsync(string key, CancellationToken token = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RefreshAsync(key, token);
    }

    public void Remove(string key)
    {
        using (RunFlow.SuppressForFramework()) own.Remove(key);
    }

    public Task RemoveAsync(string key, CancellationToken token = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RemoveAsync(key, token);
    }

    private sealed class Buffered(IBufferDistributedCache own) : OutsideCache(own), IBufferDistributedCache
    {
        public bool TryGet(string key, IBufferWriter<byte> destination)
        {
            using (RunFlow.SuppressForFramework()) return own.TryGet(key, destination);
        }

        public ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
        {
            using (RunFlow.SuppressForFramework()) return own.TryGetAsync(key, destination, token);
        }

        public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options)
        {
            using (RunFlow.SuppressForFramework()) own.Set(key, value, options);
        }

        public ValueTask SetAsync(
            string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default)
        {
            using (RunFlow.SuppressForFramework()) return own.SetAsync(key, value, options, token);
        }
    }
}
