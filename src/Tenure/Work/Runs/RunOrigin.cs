namespace Tenure;

/// <summary>The run in which a context or a connection was created. It decides which run their commands belong to.</summary>
/// <param name="Run">Null if there was none.</param>
/// <param name="IsOfScope">Whether the run's own scope has created the object.</param>
internal readonly record struct RunOrigin(RunContext? Run, bool IsOfScope)
{
    public static RunOrigin Here => new(RunContext.Current, RunFlow.Current is { IsResolving: true });

    /// <summary>
    /// Returns the run of a command: that of its caller, or on a thread without one, the origin. An object of a run's own scope never
    /// serves another run, because a shared client may call it on a thread that an earlier leadership has started.
    /// </summary>
    /// <param name="fences">Whether a run fences the object at all.</param>
    public RunContext? Find(Predicate<RunContext>? fences = null) => RunFlow.IsSuppressed ? null : FindFor(RunContext.Current, fences);

    /// <summary>Returns the run that a command would have outside <see cref="Leadership.Suppress"/>.</summary>
    /// <param name="fences">Whether a run fences the object at all.</param>
    public RunContext? FindUnsuppressed(Predicate<RunContext>? fences = null) =>
        FindFor(RunFlow.Current?.Suppression?.Run is { HasLetGo: false } left ? left : RunContext.Current, fences);

    private RunContext? FindFor(RunContext? current, Predicate<RunContext>? fences)
    {
        RunContext? caller = current is not null && fences?.Invoke(current) != false ? current : null;
        if (Run is null or { HasLetGo: true } || fences?.Invoke(Run) == false) return caller;
        // The scope of a whole leadership serves each of its ticks.
        bool servesCaller = !IsOfScope || (Run.Effect is null && caller?.Leadership == Run.Leadership);
        if (!servesCaller) return Run;
        // A singleton may keep the object for requests.
        return caller ?? (IsOfScope || !Run.HasEnded ? Run : null);
    }
}
