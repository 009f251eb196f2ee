using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>A campaign on the store. It waits for a leader of the other kind, as <see cref="KindSwitch"/> says.</summary>
internal sealed class StoreSession(IElectionSession session, string election, EmbeddedNode node, ElectionRuntime runtime)
    : DelegatingSession(session)
{
    public override async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        for (RunningNode running = await node.RunningAsync().WaitAsync(cancellationToken); ;)
        {
            // A victory ends with a read, which a leader of this term or a later one confirms.
            Term confirmed = running.Node.Status.Term;
            if (await base.StandAsync(cancellationToken) is not { } number || running.Node.Completion.IsCompleted) return null;
            Task changed = running.Candidates.Changed;
            if (!CandidateRecords.In(running.Node.Root, running.Node)
                .Any(other => KindSwitch.Blocks(other.Record, election, confirmed, running.MayBeOlder(other.Member))))
            {
                long above = TermOffsets.TokenOf(running.Node.Status.Term, running.Node.Root);
                if (number > above) return number;
                await LiftTokensAsync(above, cancellationToken);
                return null;
            }

            if (running.Node.Status.Term != confirmed) continue;
            await changed.WaitAsync(Roster.PollInterval, runtime.Time, cancellationToken).ConfigureAwait(PeerSockets.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
