using Microsoft.Extensions.Caching.Hybrid;

namespace Tenure;

/// <summary>
/// The host's hybrid cache, which reads and writes outside the caller's run. A factory is the application's code, and stays in that run
/// or in <see cref="Leadership.Suppress"/>, although the cache may call it without the caller's execution context.
/// </summary>
internal sealed class OutsideHybridCache(HybridCache own) : HybridCache
{
    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key, TState state, Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        factory = AsCaller(factory);
        using (RunFlow.SuppressForFramework()) return own.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        ReadOnlySpan<char> key, TState state, Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        factory = AsCaller(factory);
        using (RunFlow.SuppressForFramework()) return own.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key, TState state, Func<TState, HybridCacheEntryContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        factory = AsCaller(factory);
        using (RunFlow.SuppressForFramework()) return own.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        ReadOnlySpan<char> key, TState state, Func<TState, HybridCacheEntryContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        factory = AsCaller(factory);
        using (RunFlow.SuppressForFramework()) return own.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
    }

    public override ValueTask SetAsync<T>(
        string key, T value, HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        using (RunFlow.SuppressForFramework()) return own.SetAsync(key, value, options, tags, cancellationToken);
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RemoveAsync(key, cancellationToken);
    }

    public override ValueTask RemoveAsync(IEnumerable<string> keys, CancellationToken cancellationToken = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RemoveAsync(keys, cancellationToken);
    }

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RemoveByTagAsync(tag, cancellationToken);
    }

    public override ValueTask RemoveByTagAsync(IEnumerable<string> tags, CancellationToken cancellationToken = default)
    {
        using (RunFlow.SuppressForFramework()) return own.RemoveByTagAsync(tags, cancellationToken);
    }

    private static Func<TState, CancellationToken, T> AsCaller<TState, T>(Func<TState, CancellationToken, T> factory)
    {
        return RunFlow.Current is { } current ? Bind(factory, current) : factory;

        static Func<TState, CancellationToken, T> Bind(Func<TState, CancellationToken, T> factory, RunFlow caller) => (state, token) =>
        {
            using (caller.Resume()) return factory(state, token);
        };
    }

    private static Func<TState, HybridCacheEntryContext, CancellationToken, T> AsCaller<TState, T>(
        Func<TState, HybridCacheEntryContext, CancellationToken, T> factory)
    {
        return RunFlow.Current is { } current ? Bind(factory, current) : factory;

        static Func<TState, HybridCacheEntryContext, CancellationToken, T> Bind(
            Func<TState, HybridCacheEntryContext, CancellationToken, T> factory, RunFlow caller) => (state, entry, token) =>
        {
            using (caller.Resume()) return factory(state, entry, token);
        };
    }
}
