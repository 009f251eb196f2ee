using Tenure.Protocols.Schedules;

namespace Tenure.Simulator.Schedules;

/// <summary>A model of the user's database with <c>BeginOnceAsync</c>: a fence, a position and a ledger.</summary>
internal sealed class OnceResource
{
    private readonly List<long> _effects = [];
    private readonly Stack<LedgerEntry> _ledger = [];
    private long _position = TickLedger.NoTick;
    private long? _recorded;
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
    /// <param name="isOldVersion">Whether the position advances without an entry in the ledger.</param>
    /// <returns>What the library's rule has found. The tick has its effect only if that was missing.</returns>
    public TickEffect Commit(FencingToken token, Tick tick, bool isOldVersion)
    {
        Raise(token);
        long time = tick.Time.ToUnixTimeMilliseconds();
        LedgerEntry position = new(_position, LedgerKind.Found);
        if (tick.IsCoveredBy(_position))
        {
            TickEffect found = tick.IsRerun ? TickLedger.EffectOf(time, position, _ledger) : TickEffect.Whole;
            if (found != TickEffect.Missing) return found;
            _ledger.Push(new LedgerEntry(time, LedgerKind.Rerun));
        }
        else
        {
            _position = time;
            if (!isOldVersion)
            {
                Array.ForEach(TickLedger.Advance(time, position, _recorded), _ledger.Push);
                _recorded = time;
            }
        }

        _effects.Add(time);
        return TickEffect.Missing;
    }

    public int EffectsOf(long tick) => _effects.Count(effect => effect == tick);
}
