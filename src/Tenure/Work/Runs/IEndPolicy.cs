namespace Tenure;

/// <summary>What a kind of work does before a <see cref="WorkRun"/> disposes of the work's scope, which may hang.</summary>
internal interface IEndPolicy
{
    /// <summary>
    /// Reports the outcome, and limits the time that remains. If only its leadership cancels the run, this also ends that.
    /// It must not throw.
    /// </summary>
    /// <remarks>The run returns the same object later, unless the disposal fails after work that has not failed.</remarks>
    Task OnEndedAsync(WorkOutcome outcome);

    /// <summary>A hosted service has returned. Its run goes on, because a host would not stop it either. It must not block.</summary>
    void OnReturned(string? service)
    {
    }

    /// <summary>Gives up work whose constructor hangs. After false, its leadership ends as by a watchdog. It must not block.</summary>
    bool TryGiveUp(string error) => false;
}
