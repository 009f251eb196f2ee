namespace Tenure.Groups;

/// <summary>Keeps a process of <see cref="GroupOptions.JoinDrained"/> drained until it is first resumed.</summary>
internal sealed class Admission(bool joinsDrained, GroupJournal journal, ElectionRuntime runtime)
{
    /// <summary>Whether a membership that begins now is drained.</summary>
    public bool IsPending => joinsDrained && !journal.WasLetIn && !journal.Group.ResumeRequest.IsCompleted;

    public void Start(CancellationToken stopping)
    {
        if (IsPending) _ = runtime.Run(() => ResumeOnRequestAsync(stopping));
    }

    /// <summary>The request can arrive while the member's join is under way, or during an outage.</summary>
    private async Task ResumeOnRequestAsync(CancellationToken stopping)
    {
        PartitionGroup group = journal.Group;
        await group.ResumeRequest.WaitAsync(stopping);
        for (Backoff backoff = new(runtime); !journal.WasLetIn; await backoff.PauseAsync(stopping))
        {
            if (group.Self is not { } self) continue;
            try
            {
                await group.ResumeAsync(self, stopping);
                return;
            }
            catch (GroupRefusedException)
            {
                // The member's loop reports a damaged record, and the end of this membership.
            }
            catch (Exception exception)
            {
                stopping.ThrowIfCancellationRequested();
                journal.RequestFailed(exception);
            }
        }
    }
}
