using System.Text.RegularExpressions;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>What goes wrong in a job: faults of its environment, and its own mistakes.</summary>
internal static partial class JobFaults
{
    public const string Injected = "An injected error.";

    public static Statement Transient { get; } = Fault("THROW a transient error", frame =>
        throw (frame.Job.Engine == Engine.Sqlite ? new IOException(Injected) : new TimeoutException(Injected)),
        isTransient: true);

    public static Statement Permanent { get; } = Fault("THROW an error", _ => throw new FormatException(Injected));

    /// <summary>A stand-in for a lost connection on SQLite, which has no network.</summary>
    public static Statement Close { get; } = Fault("CLOSE the connection", async frame =>
    {
        await frame.DriverConnection.CloseAsync();
        if (!JobLimits.MayIgnoreErrors(frame.Job)) throw new IOException(Injected);
    });

    public static Statement Takeover { get; } = Fault("PAUSE, and a takeover", frame => frame.Attempt!.PauseAsync());

    public static Statement[] Cancellations { get; } =
    [
        .. Enum.GetValues<Cancellation>().Select(cause =>
            Fault($"CANCEL by a {cause}", frame => frame.Attempt!.CancelAsync(cause))),
    ];

    public static Statement Conflict { get; } = Fault("a request changes the concurrency tokens", frame =>
        frame.Attempt!.Host.RequestAsync(sales =>
            sales.Database.ExecuteSqlRawAsync("UPDATE counters SET version = version + 100")));

    public static Statement UnsavedChange { get; } =
        Fault("leave a change unsaved", async frame => frame.Sales.Add(new Payment()));

    public static Statement FailedStatement { get; } = Fault("ignore a statement that fails", frame =>
        Record.ExceptionAsync(() => frame.Database.ExecuteSqlRawAsync("DELETE FROM missing")));

    public static Statement Commit { get; } = Fault("commit", frame => frame.Database.CommitTransactionAsync());

    public static Statement Rollback { get; } = Fault("roll back", frame => frame.Database.RollbackTransactionAsync());

    /// <summary>Tenure cannot fence it, and so must refuse it.</summary>
    public static Statement AmbientTransaction { get; } = Fault("write in a TransactionScope", async frame =>
    {
        using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
        await frame.InScopeAsync<Sales>(sales => sales.Set<Payment>().ExecuteDeleteAsync());
        scope.Complete();
    });

    public static Statement SecondTransaction { get; } = Fault("claim the tick again", frame =>
        frame.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await frame.Database.BeginTransactionAsync();
            await frame.Database.ClaimOnceAsync(frame.Attempt!.Tick);
            frame.Attempt.Host.Trial.Report("lost-write", "A second transaction of the tick was not refused.");
        }));

    /// <summary>Delays a fault until an event of EF Core, which may come after the end of the delegate.</summary>
    public static Statement At(Hook hook, Statement fault) => new(
        $"{fault.Text} at the next {hook}",
        async frame => frame.Attempt!.Host.Hooks.Plan(frame.Sales, hook, async () =>
        {
            try
            {
                await fault.RunAsync(frame);
            }
            finally
            {
                if (hook != Hook.Saved) frame.Attempt.OnCommitInDoubt();
            }
        }),
        fault.Traits | Traits.NeedsHooks);

    public static Statement Loss(int? roundTrip, Delivery delivery) =>
        InRelay($"{delivery}", roundTrip, async _ => delivery);

    public static Statement TakeoverAt(int? roundTrip) => InRelay(Takeover.Text, roundTrip, async attempt =>
    {
        attempt.Disturb(isTransient: false);
        await attempt.PauseAsync();
        return Delivery.Normal;
    });

    /// <summary>Without a round trip, it strikes at the next commit.</summary>
    private static Statement InRelay(string text, int? roundTrip, Func<Attempt, Task<Delivery>> strike)
    {
        string when = roundTrip is null ? "at the next COMMIT" : $"in round trip {roundTrip} from here";
        return new($"{text} {when}", PlanAsync, Traits.Fault);

        async Task PlanAsync(JobFrame frame)
        {
            Attempt attempt = frame.Attempt!;
            Relay relay = attempt.Host.Trial.Lane.Relay!;
            if (roundTrip is { } number) relay.Plan(number, StrikeAsync);
            else relay.Plan(CommitStatement().IsMatch, StrikeAsync);

            Task<Delivery> StrikeAsync(string request)
            {
                attempt.Note($"{text} at {request}");
                // The strategy for MariaDB does not retry every lost connection, and none sees an ignored one.
                attempt.Disturb(frame.Job.Engine == Engine.Postgres && !frame.Job.Has(Habits.IgnoresErrors));
                if (CommitStatement().IsMatch(request)) attempt.OnCommitInDoubt();
                return strike(attempt);
            }
        }
    }

    private static Statement Fault(string text, Func<JobFrame, Task> strike, bool isTransient = false) =>
        new(text, frame =>
        {
            frame.Attempt!.Disturb(isTransient);
            return strike(frame);
        }, Traits.Fault);

    [GeneratedRegex(@"\bCOMMIT\b", RegexOptions.IgnoreCase)]
    public static partial Regex CommitStatement();
}
