using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A production of the grammar. If it has an <see cref="Inside"/>, it encloses further steps.</summary>
internal sealed record Rule(string Text, int Weight, Func<Situation, bool> Applies, Func<Frame, Step, Task> Action)
{
    public Func<Situation, Situation>? Inside { get; init; }

    public bool IsMistake { get; init; }

    public Step ToStep() => new(Text, Action) { Disturbs = IsMistake };
}

/// <summary>What application code does. Any rule can follow or enclose any other that applies there.</summary>
internal static partial class Grammar
{
    public static Read[] Reads { get; } =
    [
        new("with LINQ", frame => frame.Labels(frame.Entries).ToListAsync()),
        new("with synchronous LINQ", async frame => [.. frame.Labels(frame.Entries)]),
        new("with FromSql", frame => frame.Labels(frame.Entries.FromSqlRaw(frame.SelectAll)).ToListAsync()),
        new("with Dapper", async frame =>
            [.. await frame.Connection!.QueryAsync<string>(Ledger.SelectLabels, new { trial = frame.Trial.Number })]),
        new("in ExecuteFencedAsync", frame => frame.Database.ExecuteFencedAsync(frame.Labels(frame.Entries).ToListAsync)),
    ];

    public static Rule[] Writes { get; } =
    [
        Write("SaveChangesAsync", 3, at => at.HasContext, (frame, write) => frame.Context!.SaveAsync(write)),
        Write("SaveChanges", 2, at => at.HasContext, (frame, write) => frame.Context!.SaveAsync(write, isSynchronous: true)),
        Write("ExecuteUpdateAsync", 2, at => at.HasContext, (frame, write) => frame.Entries
            .Where(entry => entry.Id == write.BlankRow)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Trial, write.Trial).SetProperty(row => row.Label, write.Label))),
        Write("ExecuteSqlRawAsync", 1, at => at.HasContext, (frame, write) => frame.Database.ExecuteSqlRawAsync(write.Insert)),
        Write("ExecuteSqlRaw", 1, at => at.HasContext, async (frame, write) => frame.Database.ExecuteSqlRaw(write.Insert)),
        Write("Dapper", 6, at => at.IsInTransaction, DapperAsync),
        Write("a second context on the connection", 2, at => at.IsInTransaction, SecondContextAsync),
        Write("Dapper with fence.Condition", 2, at => at.CanUseSqlFence, ConditionAsync),
    ];

    public static Rule[] Rules { get; } = [.. Writes, .. OtherStatements(), .. Mistakes(), .. ControlFlow(), .. Transactions()];

    private static Rule[] OtherStatements() =>
    [
        new("read with LINQ", 3, at => at.HasContext, (frame, _) => frame.Labels(frame.Entries).ToListAsync()),
        new("meanwhile, a request writes", 1, _ => true, (frame, _) => frame.Run.RequestAsync(waits: !Limits.BlocksOtherWriters(frame))),
        new("open the connection unless it is open", 1, _ => true, (frame, _) => frame.OpenAsync()),
    ];

    private static IEnumerable<Rule> Mistakes() => new Rule[]
    {
        Write("bare Dapper", 3, at => !at.IsInTransaction && Limits.MayBypassTheContext(at), DapperAsync),
        Write("a context from new", 1, at => !at.IsInTransaction && Limits.MayBypassTheContext(at), SecondContextAsync),
        new("commit the context's transaction", 3, at => at.Owner == Owner.Context, (frame, _) => frame.Database.CommitTransactionAsync()),
        new("roll the context's transaction back", 1, at => at.Owner == Owner.Context,
            (frame, _) => frame.Database.RollbackTransactionAsync()),
        new("commit the driver's transaction", 2, at => at.IsInTransaction && Limits.MayCommitOnTheDriver(at), async (frame, _) =>
        {
            frame.Effect?.MayBePartial = true;
            if (frame.Transaction is { } transaction) await transaction.CommitAsync();
        }),
        new("a statement that fails", 1, at => at.IsInTransaction, (frame, _) => frame.ExecuteAsync("DELETE FROM missing")),
        new("throw a transient error", 1, at => at.IsInTransaction, (_, _) => throw new TimeoutException("A call has timed out.")),
    }.Select(rule => rule with { IsMistake = true });

    private static Rule Write(string text, int weight, Func<Situation, bool> applies, Func<Frame, Write, Task> send) =>
        new(text, weight, applies, (frame, _) => frame.WriteAsync(write => send(frame, write)));

    private static Task DapperAsync(Frame frame, Write write) => frame.ExecuteAsync(write.Insert);

    private static async Task SecondContextAsync(Frame frame, Write write)
    {
        DbContextOptionsBuilder<Ledger> options = new();
        frame.Trial.Lane.Server.Configure(options, frame.Connection!, retries: false);
        await using Ledger second = new(options.Options);
        await second.Database.UseTransactionAsync(frame.Transaction);
        await second.SaveAsync(write);
    }

    private static async Task ConditionAsync(Frame frame, Write write)
    {
        DbConnection connection = await frame.OpenAsync();
        if (Limits.MustRaiseByHand(frame)) await frame.Fence.RaiseAsync(connection, frame.Token);
        while (await connection.ExecuteAsync($"{write.Update} AND {frame.Fence.Condition(connection, frame.Token)}") == 0)
            (await frame.Fence.EnsureRaisedAsync(connection, frame.Token)).ShouldBeTrue("The row exists.");
    }
}
