namespace Tenure;

/// <summary>
/// Says which run the calling code and its tasks belong to. Each method makes a new value current, and the disposal of its result
/// restores the previous one. An async method restores that by itself.
/// </summary>
internal sealed class RunFlow : IDisposable
{
    private static readonly AsyncLocal<RunFlow?> Ambient = new();

    private readonly RunFlow? _previous;

    private RunFlow(RunContext? run, RunFlow? previous)
    {
        Run = run;
        _previous = previous;
        // Code that enters a run inside Suppress asks for its protection.
        Suppression = run is null ? previous?.Suppression : null;
        Exempts = previous?.Exempts == true && Suppression == previous.Suppression;
        Ambient.Value = this;
    }

    public static RunFlow? Current => Ambient.Value;

    /// <summary>The run that was current before the flow has entered a scope, or has left for a singleton's constructor.</summary>
    public static RunContext? Replaced => Current?.Outermost._previous?.Run;

    /// <summary>Whether the commands are Tenure's own, or are meant to lack the run's protection.</summary>
    public static bool IsExempt => Current?.Exempts == true;

    public static bool IsSuppressed => Current?.Suppression is not null;

    /// <summary>A campaign of the application sets it after the victory.</summary>
    public RunContext? Run { get; set; }

    /// <summary>Whether the caller of the flow's next campaign raises the fences and enters the leadership by itself.</summary>
    public bool IsHostCampaign { get; set; }

    /// <summary>Whether the run's scope is creating a service.</summary>
    public bool IsResolving { get; private set; }

    /// <summary>Null unless the flow is inside <see cref="Leadership.Suppress"/> or one of the framework's own services.</summary>
    public Suppression? Suppression { get; private init; }

    private bool Exempts { get; init; }

    /// <summary>A work's scope enters its run, and a factory that it calls enters it again.</summary>
    private RunFlow Outermost => _previous is { _previous: not null } outer && outer.Run == Run ? outer.Outermost : this;

    /// <summary>Starts a flow that never returns to the present one.</summary>
    public static RunFlow Begin(RunContext? run, bool isExempt = false) => new(run, previous: null) { Exempts = isExempt };

    public static RunFlow Enter(RunContext run) => new(run, Current);

    public static RunFlow Resolve(RunContext run) => new(run, Current) { IsResolving = true };

    public static RunFlow Leave() => new(run: null, Current);

    public static RunFlow Exempt() => new(Current?.Run, Current) { Exempts = true };

    /// <summary>Leaves the run, and also keeps its scope and its objects from entering it.</summary>
    public static RunFlow Suppress(bool isOfFramework = false)
    {
        // The constructor replaces the current flow.
        Suppression suppression = new(Current?.Run ?? Current?.Suppression?.Run, isOfFramework);
        return new(run: null, Current) { Exempts = true, Suppression = suppression };
    }

    /// <summary>Returns null outside a run, so that requests pay nothing.</summary>
    public static RunFlow? SuppressForFramework() => Current?.Run is null ? null : Suppress(isOfFramework: true);

    /// <summary>Continues this flow in a callback that lacks its execution context, or that has left it for the framework.</summary>
    public RunFlow Resume() => new(Run, Current) { Exempts = Exempts, Suppression = Suppression };

    /// <summary>A loop that was started meanwhile keeps this value, but creates nothing for the scope any more.</summary>
    public void Dispose()
    {
        IsResolving = false;
        if (Current?.Run == Run) Ambient.Value = _previous;
    }
}

/// <param name="Run">The run that the flow has left, if any.</param>
/// <param name="IsOfFramework">Whether Tenure has left it, for a log or a cache.</param>
internal sealed record Suppression(RunContext? Run, bool IsOfFramework);
