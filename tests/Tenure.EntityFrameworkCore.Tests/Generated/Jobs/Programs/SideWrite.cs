using System.Transactions;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Who writes beside the job's own statements.</summary>
internal enum Writer { Job, Handler, HandlerInCallback, OtherModule, OwnPool, Request }

/// <summary>One attempt to write beside the job's own statements. If it commits, a memo has its number.</summary>
/// <param name="Number">Unique in the trial.</param>
/// <param name="Context">The name that a warning must have.</param>
/// <param name="IsExempt">Whether it is a request's, or inside ExecuteUnfencedAsync.</param>
/// <param name="Joins">Whether it must be a part of an atomic job's transaction.</param>
internal sealed record SideWrite(int Number, string Context, bool IsExempt, bool Joins)
{
    public static Way[] Ways { get; } =
    [
        new("SaveChangesAsync", (context, number) => SaveAsync(context, number, () => context.SaveChangesAsync())),
        new("SaveChanges", (context, number) => SaveAsync(context, number, async () => context.SaveChanges())),
        new("ExecuteSqlRawAsync", (context, number) => context.Database.ExecuteSqlRawAsync(Insert(number))),
        new("ExecuteSqlRaw", async (context, number) => context.Database.ExecuteSqlRaw(Insert(number))),
        new("ExecuteUpdateAsync", (context, number) => context.Set<Memo>().Where(memo => memo.Id == -number)
            .ExecuteUpdateAsync(set => set.SetProperty(memo => memo.Amount, number))),
        new("SqlQuery", (context, number) =>
            context.Database.SqlQueryRaw<int>(Insert(number, "RETURNING amount")).ToListAsync()),
        new("FromSql", async (context, number) =>
            _ = context.Set<Memo>().FromSqlRaw(Insert(number, "RETURNING id, amount")).AsNoTracking().ToList()),
    ];

    public static Way InTransaction { get; } = new("a transaction", (context, number) =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await context.Database.BeginTransactionAsync();
            await context.Database.ExecuteSqlRawAsync(Insert(number));
            await transaction.CommitAsync();
        }));

    public static Way InScope { get; } = new("a TransactionScope", (context, number) =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await context.Database.ExecuteSqlRawAsync(Insert(number));
            scope.Complete();
        }));

    /// <summary>It needs a transaction of its own, so an atomic job must refuse it.</summary>
    public static Way Fenced { get; } = new("ExecuteFencedAsync", (context, number) =>
        context.Database.ExecuteFencedAsync(token => context.Database.ExecuteSqlRawAsync(Insert(number), token)));

    /// <summary>Their SQL is that of a read. SQLite has no stored functions.</summary>
    public static Way[] Functions { get; } =
    [
        new("a function in SqlQuery", (context, number) =>
            context.Database.SqlQuery<int>($"SELECT add_memo({number})").ToListAsync()),
        new("a function in a composed FromSql", (context, number) => context.Set<Memo>()
            .FromSql($"SELECT 1 AS id, add_memo({number}) AS amount").SumAsync(memo => memo.Amount)),
    ];

    public bool HasReturned { get; set; }

    public static Statement By(Writer writer, Way way, bool isUnfenced)
    {
        string text = $"{writer} writes beside the tick with {way.Text}{(isUnfenced ? ", unfenced" : "")}";
        return new(text, RunAsync, Traits.Aside | Traits.MayPreventRetry);

        Task RunAsync(JobFrame frame)
        {
            Attempt attempt = frame.Attempt!;
            return writer switch
            {
                Writer.Job => SendAsync(frame.Sales),
                Writer.Handler => frame.InScopeAsync<Sales>(SendAsync),
                Writer.HandlerInCallback => Callback.RunAsync(() => frame.InScopeAsync<Sales>(SendAsync)),
                Writer.OtherModule => frame.InScopeAsync<Accounting>(SendAsync),
                Writer.OwnPool => Callback.RunAsync(() => frame.InOwnPoolAsync(SendAsync)),
                _ => attempt.Host.RequestAsync(SendAsync),
            };

            Task SendAsync(DbContext context) =>
                attempt.WriteAsideAsync(NewWrite(context), way, number => isUnfenced
                    ? context.Database.ExecuteUnfencedAsync(_ => way.SendAsync(context, number))
                    : way.SendAsync(context, number));

            SideWrite NewWrite(DbContext context) => new(
                attempt.Host.Trial.NextMemo(),
                context.GetType().Name,
                IsExempt: isUnfenced || writer == Writer.Request,
                Joins: frame.Job.IsAtomic && attempt.IsInCall && writer != Writer.Request);
        }
    }

    private static string Insert(int number, string end = "") => $"INSERT INTO memos (amount) VALUES ({number}) {end}";

    private static async Task SaveAsync(DbContext context, int number, Func<Task> save)
    {
        Memo memo = context.Add(new Memo { Amount = number }).Entity;
        try
        {
            await save();
        }
        finally
        {
            context.Entry(memo).State = EntityState.Detached;
        }
    }

    internal sealed record Way(string Text, Func<DbContext, int, Task> SendAsync);
}
