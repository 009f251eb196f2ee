using Tenure.Protocols.Schedules;

namespace Tenure.Simulator.Schedules;

/// <summary>A model of the user's database in an atomic job: a fence, a position and a commit history.</summary>
internal sealed class OnceResource
{
    private readonly List<long> _effects = [];
    private readonly Stack<TickCommit> _commits = [];
    private long _position = CommitHistory.NoTick;
    private long? _recorded;

    public FencingToken? Highest { get; private set; }

    /// <exception cref="FenceRefusedException">A later leader has raised the fence.</exception>
    public void Raise(FencingToken token)
    {
        if (token.Number < Highest?.Number)
            throw new FenceRefusedException(FenceProblem.StaleToken, token, new FenceStatus(token.Scope, Highest), "stale token");
        Highest = token;
    }

    /// <summary>Commits the effect of a tick, unless the library's rule skips it. The model itself accepts any duplicate.</summary>
    /// <exception cref="FenceRefusedException">A later leader has raised the fence.</exception>
    /// <returns>What the library's rule has found. The tick has its effect only if that was missing.</returns>
    public TickEffect Commit(FencingToken token, Tick tick)
    {
        Raise(token);
        long time = tick.Time.ToUnixTimeMilliseconds();
        TickCommit position = new(_position, CommitKind.Found);
        if (tick.IsCoveredBy(_position))
        {
            TickEffect found = tick.IsRerun ? CommitHistory.EffectOf(time, position, _commits) : TickEffect.Whole;
            if (found != TickEffect.Missing) return found;
            _commits.Push(new TickCommit(time, CommitKind.Rerun));
        }
        else
        {
            _position = time;
            Array.ForEach(CommitHistory.Advance(time, position, _recorded), _commits.Push);
            _recorded = time;
        }

        _effects.Add(time);
        return TickEffect.Missing;
    }

    /// <summary>Commits a tick as version 0.1.535 did, which kept no commit history.</summary>
    public void AdvanceWithoutHistory(long tick)
    {
        _position = tick;
        _effects.Add(tick);
    }

    public int EffectsOf(long tick) => _effects.Count(effect => effect == tick);
}
