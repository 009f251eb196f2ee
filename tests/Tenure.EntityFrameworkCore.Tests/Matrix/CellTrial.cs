using System.Data.Common;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Tenure.EntityFrameworkCore.Tests.Generated.Registered;

namespace Tenure.EntityFrameworkCore.Tests.Matrix;

/// <summary>
/// The code of a cell, and its judge. Without Tenure and without faults, the code writes one note. In plain work it is safe to
/// repeat. It never passes its cancellation token.
/// </summary>
internal sealed class CellTrial(Cell cell, Lane lane)
{
    private readonly int _book = lane.BeginTrial();
    private int _reads;

    public Cell Cell => cell;

    public int Attempts { get; private set; }

    /// <summary>That of the latest attempt.</summary>
    public Leadership? Leadership { get; private set; }

    /// <summary>How the latest attempt has failed, including all that Tenure does for it.</summary>
    public Exception? Error { get; set; }

    public bool IsRefused => PlanJudge.IsRefusal(Error, isSeed: cell.Work == Work.Seed);

    public async Task RunAsync(CellHost host, IServiceProvider services)
    {
        int attempt = ++Attempts;
        Leadership = Leadership.Current;
        await using AsyncServiceScope? ofHandler = cell.Builder switch
        {
            Builder.HandlerScope => services.CreateAsyncScope(),
            Builder.SingletonBus => services.GetRequiredService<Bus>().CreateScope(),
            _ => null,
        };
        Client client = await Client.CreateAsync(cell, lane, ofHandler?.ServiceProvider ?? services, _book);
        await using IAsyncDisposable? owned = client.Owned;
        int count = await client.Count();
        _reads++;
        if (attempt == 1 && cell.IsPaused) await Callback.RunAsync(() => PauseAsync(host));
        if (count == 0 || cell.IsAtomic) await client.Insert(new Note { Book = _book, Label = attempt });
        if (attempt == 1 && cell.Fault == Fault.Retry) throw new TimeoutException(JobFaults.Injected);
    }

    /// <summary>Returns what is wrong with the result, or null.</summary>
    public async Task<string?> JudgeAsync()
    {
        await using DbConnection connection = lane.Direct[Place.Main].Source.CreateConnection();
        int[] labels = await Client.ReadAsync(cell.Way, connection, _book);
        return ProblemOf(labels) is { } problem
            ? $"{problem}: {Attempts} attempts wrote [{string.Join(", ", labels)}]. {Error?.GetType().Name} {Error?.Message}"
            : null;
    }

    private string? ProblemOf(int[] labels)
    {
        if (cell.IsPaused && labels.Contains(1)) return "stale write";
        if (labels.Length > 1) return "repeated write";
        if (_reads == 0 || (_reads < Attempts && !cell.IsPaused)) return "failed read";
        if (Error is null) return labels is [] ? "lost write" : cell.MustBeRefused ? "no refusal" : null;
        if (!IsRefused || !cell.MayBeRefused) return cell.MayBeRefused ? "unclear refusal" : "failure";
        if (labels is not [] && !cell.MustBeRefused) return "write of a refused run";
        return Attempts > (cell.IsPaused ? 2 : 1) ? "repeated refusal" : null;
    }

    /// <summary>
    /// The successor only raises the fence. It has the token that this replica wins next, so that the replica can then play its
    /// part, and serve the next cell.
    /// </summary>
    private async Task PauseAsync(CellHost host)
    {
        FencingToken former = Leadership!.Token;
        if (cell.Fault == Fault.Pause) await host.EndLeaseAsync(Leadership);
        if (cell.BlocksSuccessor) return;
        FencingToken next = FencingToken.Create(former.Scope, former.Number + 1, former.Holder);
        if (former.Origin is { } origin) next.SetOrigin(origin);
        SqlFence fence = cell.Work == Work.TenantWork ? SqlFence.ForGroup(host.WorkName) : new(former.Registration);
        Endpoint endpoint = lane.Direct[Place.Main];
        await using (DbConnection connection = await endpoint.Source.OpenConnectionAsync()) await fence.RaiseAsync(connection, next);

        // A real successor would not find the sessions that it has ended in its own pool.
        endpoint.ClearPools?.Invoke();
    }
}
