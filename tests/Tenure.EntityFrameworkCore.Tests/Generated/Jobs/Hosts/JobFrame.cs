using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Runs a job's program in one scope, and holds its variables. The oracle has no attempt.</summary>
internal sealed partial class JobFrame(JobApplication job, int trialNumber, IServiceProvider services, Attempt? attempt)
{
    private IDbContextTransaction? _joined;

    public JobApplication Job => job;

    public int TrialNumber => trialNumber;

    public Attempt? Attempt => attempt;

    public Dictionary<string, object> Variables { get; } = [];

    public Sales Sales { get; } = services.GetRequiredService<Sales>();

    /// <summary>Null in an atomic job, whose contexts and connections join by themselves.</summary>
    public DbTransaction? Transaction { get; private set; }

    public bool JoinsByItself => job.IsAtomic && Transaction is null;

    public DatabaseFacade Database => Sales.Database;

    public DbConnection Connection => Database.GetDbConnection();

    /// <summary>An atomic job's own code sees only a wrapper.</summary>
    public DbConnection DriverConnection => (Connection as WorkConnection)?.Driver ?? Connection;

    public DbSet<Payment> Payments => Sales.Set<Payment>();

    public string InsertShipment => $"INSERT INTO shipments (amount) VALUES ({trialNumber})";

    /// <summary>The token that the program passes on.</summary>
    public CancellationToken Token => job.Has(Habits.OmitsToken) && JobLimits.MayOmitToken(job) ? default : Lost;

    private CancellationToken Lost => attempt?.Lost ?? default;

    public async Task RunAsync()
    {
        await RunAsync(Phase.Before);
        attempt?.IsInCall = true;
        try
        {
            bool hasWorked = await CallAsync();
            attempt?.HasWorked = hasWorked;
        }
        catch (Exception exception) when (
            job.Has(Habits.IgnoresFailedCall) && JobLimits.MayIgnoreFailedCall(job) && attempt is not null)
        {
            attempt.Note("returns after", exception);
            return;
        }

        attempt?.IsInCall = false;
        await RunAsync(Phase.After);
    }

    /// <summary>Only EF Core's own opening calls the interceptor that prepares the session.</summary>
    public Task ExecuteOnDriverAsync(string sql) =>
        job.Has(Habits.Interceptors) ? WhileOpenAsync(() => ExecuteAsync(sql)) : ExecuteAsync(sql);

    /// <summary>In an atomic job, no transaction of the program keeps the connection open.</summary>
    public async Task WhileOpenAsync(Func<Task> use)
    {
        if (JoinsByItself) await Database.OpenConnectionAsync(Token);
        try
        {
            await use();
        }
        finally
        {
            if (JoinsByItself) await Database.CloseConnectionAsync();
        }
    }

    public async Task InScopeAsync<TContext>(Func<TContext, Task> handle)
        where TContext : DbContext
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        await handle(scope.ServiceProvider.GetRequiredService<TContext>());
    }

    /// <summary>Uses a context that the application's own pool has given out before.</summary>
    public async Task InOwnPoolAsync(Func<Sales, Task> handle)
    {
        IDbContextFactory<Sales> pool = services.GetRequiredService<IDbContextFactory<Sales>>();
        await pool.CreateDbContext().DisposeAsync();
        await using Sales context = pool.CreateDbContext();
        await handle(context);
    }

    /// <summary>The scope's second context. Inside the transaction it joins, and is saved at the end.</summary>
    public Accounting JoinedAccounting()
    {
        Accounting accounting = services.GetRequiredService<Accounting>();
        _joined ??= Join(accounting);
        return accounting;
    }

    public IDbContextTransaction? Join(DbContext context)
    {
        if (Transaction is null) return null;
        if (context.Database.GetDbConnection() != Connection) context.Database.SetDbConnection(Connection);
        return context.Database.UseTransaction(Transaction);
    }

    public async Task SaveAsync()
    {
        if (_joined is not null || job.IsAtomic) await JoinedAccounting().SaveChangesAsync(Token);
        await Sales.SaveChangesAsync(Token);
    }

    private Task<int> ExecuteAsync(string sql) => Connection.ExecuteAsync(sql, transaction: Transaction);

    private async Task RunInsideAsync()
    {
        Transaction = Database.CurrentTransaction!.GetDbTransaction();
        try
        {
            await RunAsync(Phase.Inside);
            await SaveAsync();
        }
        finally
        {
            Transaction = null;
            Interlocked.Exchange(ref _joined, null)?.Dispose();
        }
    }

    private async Task RunAsync(Phase phase)
    {
        foreach (Statement statement in job.Statements.Where(statement => statement.Phase == phase))
        {
            if (job.Has(Habits.ReturnsOnLost) && Lost.IsCancellationRequested) return;
            bool isDue = attempt?.Enter(statement) ?? !statement.Has(Traits.Fault | Traits.Aside);
            try
            {
                if (isDue) await statement.RunAsync(this);
            }
            catch (Exception exception) when (Ignores(statement, exception))
            {
                attempt!.Note("ignores", exception);
            }
        }
    }

    /// <summary>
    /// A job that skips a part of a healthy transaction has chosen another effect. So it ignores only errors after
    /// which Tenure must not commit: a lost connection, a cancellation or a refusal.
    /// </summary>
    private bool Ignores(Statement statement, Exception exception) =>
        job.Has(Habits.IgnoresErrors) && JobLimits.MayIgnoreErrors(job)
        && attempt is { IsDisturbed: true } or { MustBeRefused: true }
        && (statement.Phase == Phase.Inside || statement.Has(Traits.Aside))
        && exception is not DbUpdateConcurrencyException
        && exception.GetBaseException().Message != JobFaults.Injected;
}
