namespace Tenure;

// The leadership of the calling code.
public sealed partial class Leadership
{
    /// <summary>The tick or the seed that is running, if any.</summary>
    internal RunContext? LatestEffect;

    /// <summary>Restores what was current before a caller's own campaign; null unless that has made this leadership current.</summary>
    private Action? _restore;

    /// <summary>
    /// The leadership whose work runs here: in a leader's or a partition's work, and in all tasks, timers and scopes that it
    /// starts. If an election has registered fences, it is also the result of your own campaign, in the calling method and
    /// until you dispose of it. Null elsewhere, for example in an ordinary request, a callback, or the constructor of a singleton.
    /// </summary>
    /// <remarks>
    /// It stays set after the leadership has ended, so that a late write still carries the old token and is refused. Only a job or
    /// a seed that has succeeded lets go: in the tasks that it has left running, this is then null.
    /// </remarks>
    public static Leadership? Current => RunContext.Shown?.Leadership;

    /// <summary>
    /// Leaves the current job or work, for a write that is meant to land in any case. Until you dispose of the result, the calling
    /// method is ordinary code, and the tasks that it starts stay so. Their commands are not fenced, and are not stopped after a lost
    /// lease, wherever their context or connection was created.
    /// </summary>
    /// <remarks>
    /// A context or a connection that an atomic job has got before stays in that job's transaction. One that is created inside the
    /// block does not join it.
    /// </remarks>
    /// <returns>An object whose disposal returns to the work.</returns>
    public static IDisposable Suppress() => RunFlow.Suppress();

    /// <summary>
    /// Makes this leadership <see cref="Current"/> for the calling method and the tasks that it starts, so that their writes
    /// are fenced. Use it in a callback that writes through a singleton.
    /// </summary>
    /// <returns>An object whose disposal restores what was current before.</returns>
    public IDisposable Enter() =>
        RunFlow.Enter(RunContext.Current is { } run && run.Leadership == this ? run : LatestEffect ?? new RunContext(this));

    /// <summary>Makes this leadership current in the flow that has campaigned for it.</summary>
    internal void BecomeCurrent(RunFlow campaign)
    {
        RunContext? outer = campaign.Run?.Token.Scope == Token.Scope ? null : campaign.Run;
        _restore = () => RunFlow.Begin(outer);
        campaign.Run = new RunContext(this);
    }

    private partial bool IsCallersOwn() => (RunFlow.Current?.Run ?? RunFlow.Current?.Suppression?.Run)?.Leadership == this;

    /// <summary>This reaches only the caller. Tasks that it has started keep the leadership, so their late writes are refused.</summary>
    partial void OnDisposing()
    {
        if (Current == this) _restore?.Invoke();
    }
}
