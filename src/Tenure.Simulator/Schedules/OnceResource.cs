namespace Tenure.Simulator.Schedules;

/// <summary>A model of the user's database with <c>BeginOnceAsync</c>. It stores a fence and the last committed tick.</summary>
internal sealed class OnceResource
{
    private readonly List<long> _effects = [];
    private FencingToken? _highest;

    /// <exception cref="FenceRefusedException">A later leader has raised the fence.</exception>
    public void Raise(FencingToken token)
    {
        if (token.Number < _highest?.Number)
            throw new FenceRefusedException(FenceProblem.StaleToken, token, new FenceStatus(token.Scope, _highest), "stale token");
        _highest = token;
    }

    /// <summary>Commits the effect of a tick, unless the library's rule skips it. The model itself accepts any duplicate.</summary>
    /// <exception cref="FenceRefusedException">A later leader has raised the fence.</exception>
    public void Commit(FencingToken token, Tick tick)
    {
        Raise(token);
        if (_effects.Count == 0 || !tick.IsCoveredBy(_effects[^1])) _effects.Add(tick.Time.ToUnixTimeMilliseconds());
    }

    public int EffectsOf(long tick) => _effects.Count(effect => effect == tick);
}
