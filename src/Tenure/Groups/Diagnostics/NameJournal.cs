using Microsoft.Extensions.Logging;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Logs what happens to a member's names, and reports when it cannot use the group's second record.</summary>
internal sealed class NameJournal(LeaderElection election) : IWorkloadMonitor
{
    private const string RecordProblem = "names_record_refused";

    private volatile ElectionProblem? _refusal;
    private HashSet<string> _setAside = [];
    private NameSample _missing = NameSample.None;

    public IEnumerable<string> ProblemKinds => [RecordProblem];

    private ILogger Log => election.Context.Log;

    public WorkloadStatus GetStatus() => new(_refusal is { } problem ? [problem] : []);

    public void RecordRefused(string reason)
    {
        if (_refusal is null) Log.NamesRecordRefused(election.Name, reason);
        _refusal = new(RecordProblem, $"the record '{NamesFormat.Key}' cannot be used, so a name can stop unnoticed");
    }

    public void RecordReached() => _refusal = null;

    public void RecordDamaged() => election.Context.Failures.For(election.Name).NamesRecordDamaged(election.Name);

    public void Changed(NameOverview overview)
    {
        NameEntry[] setAside = [.. overview.Entries.Where(entry => entry.Phase == NamePhase.SetAside)];
        foreach (NameEntry entry in setAside.Where(entry => !_setAside.Contains(entry.Name)))
            Log.NameSetAside(election.Name, entry.Name, DateTimeOffset.FromUnixTimeMilliseconds(entry.Until));
        _setAside = [.. setAside.Select(entry => entry.Name)];

        if (overview.Missing.Count > _missing.Count)
        {
            string first = overview.Missing.First.Except(_missing.First).FirstOrDefault() ?? overview.Missing.First[0];
            NamePhase phase = overview.Entries.First(entry => entry.Name == first).Phase;
            Log.NamesMissing(election.Name, overview.Missing.Count, first, ReasonOf(phase));
        }

        _missing = overview.Missing;
    }

    private static string ReasonOf(NamePhase phase) => phase switch
    {
        NamePhase.UnknownToOwner => "its owner's list lacks it",
        NamePhase.Unowned => "no member takes it",
        NamePhase.Held or NamePhase.Stopping => "its last work was cancelled, and has not ended, or a request is still open",
        _ => $"it waits for its turn, which crashes delay, for its fence, or for the record '{NamesFormat.Key}'",
    };
}
