using System.Collections.Concurrent;
using Tenure.InMemory;

namespace Tenure;

/// <summary>
/// A backend in the memory of this process. Use it for tests, and for candidates that are all in one
/// process. Leases end by its clock, candidates lead in the order in which they came, and only the next candidate is
/// woken.
/// </summary>
/// <remarks>
/// Tokens rise as long as this object exists, and start at 1 again in the next process. So they protect only resources
/// that end with the process. A <c>FencedDirectory</c> outlives the process, and will refuse the tokens of the next
/// one.
/// </remarks>
/// <param name="timeProvider">The clock for the leases; by default the system's.</param>
public sealed class InMemoryElections(TimeProvider? timeProvider = null)
{
    private readonly ConcurrentDictionary<string, InMemoryElection> _elections = new(StringComparer.Ordinal);

    /// <summary>
    /// Ends the present leadership, as if an operator had deleted the leader's entry by hand. The next token is still
    /// higher than the last.
    /// </summary>
    public void Depose(string election) => _ = Of(election).Depose();

    /// <summary>
    /// Passes the leadership to the candidate that has waited longest, as after a failover. Use it in a test with several
    /// hosts that share this object.
    /// </summary>
    /// <returns>The next leader. The former leader's work has ended by then.</returns>
    public async Task<LeaderInfo> TransferAsync(string election, CancellationToken cancellationToken = default)
    {
        InMemoryElection state = Of(election);
        await state.UntilAsync(() => state.Snapshot().Leader is not null && state.Count > 1, cancellationToken).ConfigureAwait(false);
        await state.Depose().WaitAsync(cancellationToken).ConfigureAwait(false);
        LeaderInfo? next = null;
        await state.UntilAsync(() => (next = state.Snapshot().Leader) is not null, cancellationToken).ConfigureAwait(false);
        return next!;
    }

    /// <summary>
    /// Takes the leadership for the test itself, as if another replica had won. All hosts are standbys until you dispose of
    /// the result.
    /// </summary>
    /// <param name="election">The election's name.</param>
    /// <param name="options">The name and the address that the hosts see as their leader's.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The leadership, whose token is higher than all before. The former leader's work has ended by then.</returns>
    public async Task<Leadership> TakeOverAsync(
        string election, LeaderElectionOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new LeaderElectionOptions { CandidateId = "another-replica" };
        InMemoryElectionBackend backend = new(Of(election), options, takesOver: true);
        // A candidate in memory holds nothing that has to be disposed of.
        Leadership leadership = await LeaderElection.Create(election, backend, options, Time)
            .CampaignAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await backend.FormerLeaderLeft.WaitAsync(cancellationToken).ConfigureAwait(false);
            return leadership;
        }
        catch (OperationCanceledException)
        {
            await leadership.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the number of the election's candidates, including the leader.</summary>
    public int CountCandidates(string election) => Of(election).Count;

    internal TimeProvider Time => timeProvider ?? MachineTime.Instance;

    internal IEnumerable<string> Names => _elections.Keys;

    internal InMemoryElection Of(string election) =>
        _elections.GetOrAdd(election, static (_, all) => new InMemoryElection(all.Time) { Service = all }, this);
}
