using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>Runs single ticks on PostgreSQL with retries on. Each starts with one customer and an invoice of 1 cent.</summary>
public sealed class BillingDatabase : IAsyncLifetime
{
    private PostgresServer? _server;
    private LineLog _log = Leader.NewDependencyLog();

    public string ConnectionString => _server!.ConnectionString;

    /// <summary>What the last host has logged about its fence.</summary>
    public IEnumerable<string> Warnings => _log.Texts;

    public IEnumerable<string> UnprotectedWrites => _log.TextsOf("WriteNotProtected");

    public void Configure(DbContextOptionsBuilder options) => TestContext.AllowMany(options)
        .UseNpgsql(ConnectionString, npgsql => npgsql.EnableRetryOnFailure(3, TimeSpan.Zero, errorCodesToAdd: null));

    /// <summary>Returns a context that no container knows.</summary>
    public Billing Open()
    {
        DbContextOptionsBuilder<Billing> options = new();
        Configure(options);
        return new Billing(options.Options);
    }

    /// <summary>Returns the results of the attempts, of which there are at most two.</summary>
    public async Task<string> RunAsync(
        Func<JobCall, Task> work, Action<IServiceCollection>? register = null, Func<Task>? beforeStop = null, bool isAtomic = false)
    {
        string name = await ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        TenureBuilder tenure = builder.Services.AddDbContext<Billing>(Configure).AddDbContext<Accounting>(Configure)
            .UseInMemoryElections().AddTenure<Billing>($"of-{name}")
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromMinutes(5)))
            .Configure(options => options.ConfigureJobDefaults(job => (job.Attempts, job.RetryDelay) = (2, TimeSpan.Zero)));
        _ = isAtomic
            ? tenure.AddAtomicJob<IServiceProvider>(name, Schedule.Never, CallAsync)
            : tenure.AddJob<IServiceProvider>(name, Schedule.Never, CallAsync);
        register?.Invoke(builder.Services);
        using IHost host = builder.Build();
        await host.StartAsync();
        ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob(name);
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
        await job.RunNowAsync();
        RunResult[] results = [];
        await Eventually.IsTrueAsync("the tick is over", async token =>
        {
            JobStatus status = (await job.GetStatusAsync(token))!;
            results = [.. status.Runs.Reverse().Select(run => run.Result)];
            return results is [RunResult.Succeeded] or [_, not RunResult.Running] || status.FailedTicks.Count > 0
                || status.Runs is [{ Error: "a cancellation by an operator" }];
        });
        if (beforeStop is not null) await beforeStop();
        await host.StopAsync();
        return string.Join(' ', results);

        Task CallAsync(IServiceProvider services, Tick tick, CancellationToken lost) =>
            work(new(services, tick, Leadership.Current!, lost));
    }

    /// <summary>Leaves <see cref="Accounting"/> without a fence, because nothing shows that it has the same server.</summary>
    public void MisspellAccounting(IServiceCollection services) => services.ConfigureDbContext<Accounting>(
        options => options.UseNpgsql(ConnectionString.Replace("127.0.0.1", "localhost", StringComparison.Ordinal)));

    /// <summary>Returns the customer's balance and tags, and the amounts of the invoices.</summary>
    public async Task<string> ReadAsync()
    {
        await using Billing billing = Open();
        Customer customer = await billing.Customers.Include(each => each.Invoices).SingleAsync();
        IEnumerable<int> amounts = customer.Invoices.Select(invoice => invoice.Cents).Order();
        return $"{customer.Balance}{string.Concat(customer.Tags)}: {string.Join(' ', amounts)}";
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    /// <summary>Returns the name of a new fence.</summary>
    public async Task<string> ResetAsync()
    {
        _server ??= await PostgresServer.StartAsync();
        _log = Leader.NewDependencyLog();
        string name = $"job-{Guid.NewGuid():n}";
        await using Billing billing = Open();
        await billing.Database.EnsureCreatedAsync();
        await billing.Database.CreateFenceAsync(name);
        await billing.Customers.ExecuteDeleteAsync();
        billing.Add(new Customer { Id = 1, Invoices = { new Invoice { Cents = 1 } } });
        await billing.SaveChangesAsync();
        return name;
    }
}

/// <summary>What one attempt of a job gets.</summary>
public sealed record JobCall(IServiceProvider Services, Tick Tick, Leadership Leadership, CancellationToken Lost)
{
    public Billing Db => Services.GetRequiredService<Billing>();

    public Accounting Accounting => Services.GetRequiredService<Accounting>();

    public SqlFence Fence => Services.GetRequiredService<SqlFence>();

    public Task<bool> ClaimAsync(Func<Task> work) => Db.ClaimAndCommitAsync(Tick, work);
}

/// <summary>The classes of this folder share one server.</summary>
[CollectionDefinition(nameof(BillingDatabase))]
public sealed class SharedBillingDatabase : ICollectionFixture<BillingDatabase>;
