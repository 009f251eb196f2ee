using Dapper;
using DotNetCore.CAP;
using DotNetCore.CAP.Transport;
using JasperFx.CodeGeneration;
using MediatR;
using MediatR.NotificationPublishers;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;
using static Tenure.EntityFrameworkCore.Tests.Effects.FrameworkTransactionTests;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>Both kinds of job of <c>AddTenure</c>, with the real MediatR, Wolverine and CAP. No class of a job knows of Tenure.</summary>
[Collection(nameof(BillingDatabase))]
public sealed class FrameworkJobTests(BillingDatabase database)
{
    private readonly List<Exception> _errors = [];

    /// <summary>The first attempt fails at its end. In a plain job, a handler does not see uncommitted rows.</summary>
    [SkippableTheory]
    [InlineData(false, false, "0: 1 5 5 11 12 21 22")]
    [InlineData(false, true, "0: 1 5 5 10 11 20 21")]
    [InlineData(true, false, "0: 1 5 11 21")]
    [InlineData(true, true, "0: 1 5 11 21")]
    public async Task Handlers_of_MediatR_run_in_scopes_of_their_own(bool isAtomic, bool hasBehavior, string invoices)
    {
        await RunAsync<SendBill>(isAtomic, failsOnce: true, services => AddMediator<ForeachAwaitPublisher>(services, hasBehavior));

        _errors.ShouldHaveSingleItem().ShouldBeOfType<FormatException>();
        (await database.ReadAsync()).ShouldBe(invoices);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Parallel_handlers_of_MediatR_have_their_effect_or_are_refused_by_an_atomic_job(bool isAtomic)
    {
        await RunAsync<SendBill>(isAtomic, failsOnce: false, services => AddMediator<TaskWhenAllPublisher>(services, hasBehavior: false));

        // Whether two commands overlap depends on the timing.
        _errors.ShouldAllBe(error => isAtomic && error is InvalidOperationException && error.Message.Contains("AddJob"));
        (await database.ReadAsync()).ShouldBe(_errors.Count > 0 ? "0: 1" : "0: 1 5 11 21");
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_outbox_of_Wolverine_sends_a_message_in_each_attempt(bool isMapped)
    {
        string queue = $"plain_{isMapped}".ToLowerInvariant();

        await RunAsync<BillWithWolverine>(
            isAtomic: false,
            failsOnce: true,
            services => AddWolverine(services, queue, isMapped),
            attempt => Eventually.IsTrueAsync("the message is sent", async _ => await CountSentAsync(queue) == attempt));

        _errors.ShouldHaveSingleItem().ShouldBeOfType<FormatException>();
        (await database.ReadAsync()).ShouldBe("0: 1 5 5");
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(false, true, "cannot cast its connection, transaction or command")]
    [InlineData(true, true, "cannot publish to an outbox")]
    [InlineData(true, false, "cannot publish to an outbox")]
    public async Task An_atomic_job_refuses_the_outbox_of_Wolverine(bool isMapped, bool isDurable, string reason)
    {
        string queue = $"atomic_{isMapped}_{isDurable}".ToLowerInvariant();

        await RunAsync<BillWithWolverine>(isAtomic: true, failsOnce: false, services => AddWolverine(services, queue, isMapped, isDurable));

        await AssertRefusedAsync(reason);
        (await CountSentAsync(queue)).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task An_atomic_job_may_have_an_outbox_that_it_does_not_use()
    {
        await RunAsync<BillBesideWolverine>(isAtomic: true, failsOnce: false, services => AddWolverine(services, "unused", isMapped: true));

        _errors.ShouldBeEmpty();
        (await database.ReadAsync()).ShouldBe("0: 1 5");
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_outbox_of_CAP_sends_a_message_in_each_attempt_or_is_refused_by_an_atomic_job(bool isAtomic)
    {
        string schema = isAtomic ? "cap_atomic" : "cap_plain";
        BrokerStandIn broker = new();

        await RunAsync<BillWithCap>(
            isAtomic,
            failsOnce: true,
            services => services.AddSingleton(new CapMessageQueueMakerService("stand-in"))
                .AddSingleton<ITransport>(broker).AddSingleton<IConsumerClientFactory>(broker)
                .AddCap(cap => cap.UsePostgreSql(
                    storage => (storage.ConnectionString, storage.Schema) = (database.ConnectionString, schema))),
            attempt => Eventually.IsTrueAsync("the message is sent", () => broker.Sent.Count == attempt),
            () => Eventually.IsTrueAsync(
                "CAP has its tables", async _ => await CountAsync($"pg_tables WHERE schemaname = '{schema}'") > 1));

        broker.Sent.Count.ShouldBe(isAtomic ? 0 : 2);
        (await CountAsync($"{schema}.published")).ShouldBe(broker.Sent.Count);
        if (isAtomic) await AssertRefusedAsync("cannot publish to an outbox");
        else (await database.ReadAsync()).ShouldBe("0: 1 5 5");
    }

    private async Task AssertRefusedAsync(string reason)
    {
        string message = _errors.ShouldHaveSingleItem().Message;
        message.ShouldContain(reason);
        message.ShouldContain("ClaimOnceAsync");
        (await database.ReadAsync()).ShouldBe("0: 1");
    }

    private static void AddMediator<TPublisher>(IServiceCollection services, bool hasBehavior)
        where TPublisher : INotificationPublisher, new()
    {
        services.AddTransient<IRequestHandler<Bill, bool>, BillHandler>().AddTransient<IRequestHandler<Charge, bool>, ChargeHandler>();
        foreach (int fee in new[] { 10, 20 })
            services.AddTransient<INotificationHandler<Invoiced>>(scope => ActivatorUtilities.CreateInstance<FeeHandler>(scope, fee));
        services.AddMediatR(mediator =>
        {
            mediator.RegisterServicesFromAssemblyContaining<ISender>().NotificationPublisher = new TPublisher();
            if (hasBehavior) mediator.AddOpenBehavior(typeof(InTransaction<,>));
        });
    }

    private void AddWolverine(IServiceCollection services, string queue, bool isMapped, bool isDurable = true)
    {
        string schema = $"wolverine_{queue}";
        // The model has the schema's name, so no other test may share it.
        if (isMapped)
        {
            services.RemoveAll<DbContextOptions<Billing>>()
                .AddDbContextWithWolverineIntegration<Billing>(options => options.EnableServiceProviderCaching(false), schema);
        }

        services.AddWolverine(ExtensionDiscovery.ManualOnly, options =>
        {
            options.Discovery.DisableConventionalDiscovery();
            options.CodeGeneration.TypeLoadMode = TypeLoadMode.Static;
            options.Durability.Mode = DurabilityMode.Solo;
            options.UsePostgresqlPersistenceAndTransport(database.ConnectionString, schema, "wolverine_queues").AutoProvision();
            options.UseEntityFrameworkCoreTransactions();
            var endpoint = options.PublishAllMessages().ToPostgresqlQueue(queue);
            _ = isDurable ? endpoint.UseDurableOutbox() : endpoint.BufferedInMemory();
        });
    }

    private Task<int> CountSentAsync(string queue) => CountAsync($"wolverine_queues.wolverine_queue_{queue}");

    private async Task RunAsync<TJob>(
        bool isAtomic, bool failsOnce, Action<IServiceCollection> register, Func<int, Task>? inJob = null, Func<Task>? beforeTick = null)
        where TJob : class, IBilling
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder tenure = builder.Services.UseInMemoryElections().AddTenure<Billing>(await database.ResetAsync());
        register(builder.Services.AddDbContext<Billing>(database.Configure));
        _ = isAtomic
            ? tenure.AddAtomicJob<TJob>("billing", Schedule.Never, CallAsync, Configure)
            : tenure.AddJob<TJob>("billing", Schedule.Never, CallAsync, Configure);
        tenure.AddFilter(RecordErrorAsync);
        using IHost host = builder.Build();
        await host.StartAsync();
        if (beforeTick is not null) await beforeTick();
        ScheduledJob scheduled = host.Services.GetRequiredService<JobSet>().GetJob("billing");
        await Eventually.IsTrueAsync("the job exists", async token => await scheduled.GetStatusAsync(token) is not null);
        await scheduled.RunNowAsync();
        await Eventually.IsTrueAsync("the tick is over", async token =>
            await scheduled.GetStatusAsync(token) is { NextAttempt: null, Runs: [{ Result: not RunResult.Running }, ..] });
        await host.StopAsync();

        async Task CallAsync(TJob job, Tick tick, CancellationToken token)
        {
            await job.RunAsync(token);
            if (inJob is not null) await inJob(tick.Attempt);
            if (failsOnce && tick.Attempt == 1) throw new FormatException();
        }

        static void Configure(ScheduleOptions options) => options.RetryDelay = TimeSpan.Zero;
    }

    private async Task RecordErrorAsync(RunFilterContext run, RunFilterDelegate next)
    {
        try
        {
            await next(run);
        }
        catch (Exception error)
        {
            _errors.Add(error);
            throw;
        }
    }

    private async Task<int> CountAsync(string rows)
    {
        await using NpgsqlConnection connection = new(database.ConnectionString);
        return await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {rows}");
    }

    private interface IBilling
    {
        Task RunAsync(CancellationToken token);
    }

    private sealed record Bill : IRequest<bool>;

    private sealed record Charge(int Fee) : IRequest<bool>;

    private sealed record Invoiced : INotification;

    private sealed class SendBill(ISender sender) : IBilling
    {
        public Task RunAsync(CancellationToken token) => sender.Send(new Bill(), token);
    }

    private sealed class BillHandler(Billing db, IPublisher publisher) : IRequestHandler<Bill, bool>
    {
        public async Task<bool> Handle(Bill request, CancellationToken cancellationToken)
        {
            await db.AddInvoiceAsync();
            await publisher.Publish(new Invoiced(), cancellationToken);
            return true;
        }
    }

    private sealed class FeeHandler(IServiceScopeFactory scopes, int fee) : INotificationHandler<Invoiced>
    {
        public async Task Handle(Invoiced notification, CancellationToken cancellationToken)
        {
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<ISender>().Send(new Charge(fee), cancellationToken);
        }
    }

    /// <summary>Charges the fee, and a cent for each invoice of the job that it sees.</summary>
    private sealed class ChargeHandler(Billing db) : IRequestHandler<Charge, bool>
    {
        public async Task<bool> Handle(Charge request, CancellationToken cancellationToken)
        {
            int seen = await db.Invoices.CountAsync(invoice => invoice.Cents == 5, cancellationToken);
            db.Add(new Invoice { CustomerId = 1, Cents = request.Fee + seen });
            return await db.SaveChangesAsync(cancellationToken) > 0;
        }
    }

    private sealed class BillWithWolverine(Billing db, IDbContextOutbox<Billing> outbox) : IBilling
    {
        public Task RunAsync(CancellationToken token) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            db.Add(new Invoice { CustomerId = 1, Cents = 5 });
            await outbox.PublishAsync(new Billed(default));
            await outbox.SaveChangesAndFlushMessagesAsync(token);
        });
    }

    private sealed class BillBesideWolverine(IDbContextOutbox<Billing> outbox) : IBilling
    {
        public Task RunAsync(CancellationToken token) => outbox.DbContext.AddInvoiceAsync();
    }

    private sealed class BillWithCap(Billing db, ICapPublisher publisher) : IBilling
    {
        public Task RunAsync(CancellationToken token) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = db.Database.BeginTransaction(publisher);
            await publisher.PublishAsync("billed", new Billed(default), cancellationToken: token);
            await db.AddInvoiceAsync();
            await transaction.CommitAsync(token);
        });
    }
}
