using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>The job's work. It takes no time unless it hangs.</summary>
internal sealed class Billing(Stage stage, RandomStream random)
{
    private readonly RunAudit _audit = new(stage.Ledger, stage.Findings);
    private TaskCompletionSource? _released;

    /// <summary>The last tick in the database of an atomic job. Each run reports it to the library, as a claim does.</summary>
    private long _position = CommitHistory.NoTick;

    /// <summary>The share of the calls that throw.</summary>
    public int FailurePermille { get; set; }

    /// <summary>So many of the next calls end all processes, before or after their commit.</summary>
    public int Crashes { get; set; }

    public bool HangsNext { get; set; }

    public Call? Hung { get; private set; }

    public void Release()
    {
        Hung = null;
        _released!.SetResult();
    }

    public async Task RunAsync(Tick tick)
    {
        stage.Findings.Narrate($"  run of {tick.Time:s} #{tick.Attempt}{(tick.IsRerun ? ", again" : tick.IsManual ? ", manual" : "")}");
        if (_audit.Begin(tick) is not { } call) return;
        TickAttempt? claim = stage.Kind.IsAtomic ? TickAttempt.Of(tick) : null;
        FoundPosition found = new(Database: 1, _position);
        claim?.OnPosition(found);
        if (Crashes > 0) await CrashAsync(call, tick);
        if (HangsNext)
        {
            stage.Findings.Narrate("    hangs");
            (HangsNext, Hung, _released) = (false, call, new());
            await _released.Task;
        }

        call.Ended = stage.Now;
        if (!call.Tick.IsCommitted && random.Chance(FailurePermille))
        {
            stage.Findings.Narrate("    throws");
            throw new IOException("The mail server does not respond.");
        }

        Commit(call, tick);
        claim?.OnPosition(found with { IsCommitted = true });
        call.HasSucceeded = true;
    }

    private void Commit(Call call, Tick tick)
    {
        _position = Math.Max(_position, tick.Time.ToUnixTimeMilliseconds());
        _audit.Commit(call);
    }

    private Task CrashAsync(Call call, Tick tick)
    {
        Crashes--;
        bool commits = random.Chance(400);
        if (commits) Commit(call, tick);
        stage.Note(commits ? "crash after a commit" : "crash before a commit");
        stage.Kill();
        return new TaskCompletionSource().Task;
    }
}
