using System.Collections.Concurrent;
using Dapper;
using DotNetCore.CAP;
using DotNetCore.CAP.Messages;
using DotNetCore.CAP.Transport;
using JasperFx.CodeGeneration;
using MediatR;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>
/// Ticks that are claimed in the transactions of the real frameworks, with retries on. Each loses its connection before the
/// commit, or fails after it.
/// </summary>
[Collection(nameof(BillingDatabase))]
public sealed class FrameworkTransactionTests(BillingDatabase database)
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_transaction_behavior_of_MediatR_commits_one_effect(bool failsAfterCommit) => await RunAsync(
        job => job.Services.GetRequiredService<ISender>().Send(new Bill(job.Tick), job.Lost),
        failsAfterCommit,
        services => services.AddTransient<IRequestHandler<Bill, bool>, BillHandler>().AddMediatR(
            mediator => mediator.RegisterServicesFromAssemblyContaining<ISender>().AddOpenBehavior(typeof(InTransaction<,>))));

    [SkippableTheory]
    [InlineData("before")]
    [InlineData("after")]
    [InlineData("delegate")]
    public async Task The_outbox_of_Wolverine_sends_one_message(string queue)
    {
        string sent = $"wolverine_queues.wolverine_queue_{queue}";

        await RunAsync(
            queue == "delegate" ? PublishInDelegateAsync : job => Create<BillWithWolverine>(job).RunAsync(job.Tick, job.Lost),
            failsAfterCommit: queue == "after",
            services => services.AddWolverine(ExtensionDiscovery.ManualOnly, options =>
            {
                options.Discovery.DisableConventionalDiscovery();
                options.CodeGeneration.TypeLoadMode = TypeLoadMode.Static;
                options.Durability.Mode = DurabilityMode.Solo;
                options.UsePostgresqlPersistenceAndTransport(database.ConnectionString, "wolverine", "wolverine_queues").AutoProvision();
                options.UseEntityFrameworkCoreTransactions();
                options.PublishAllMessages().ToPostgresqlQueue(queue).UseDurableOutbox();
            }),
            () => Eventually.IsTrueAsync("the message is sent", async _ => await CountAsync(sent) > 0));

        (await CountAsync(sent)).ShouldBe(1);
        (await CountAsync("wolverine.wolverine_outgoing_envelopes")).ShouldBe(0);

        static async Task PublishInDelegateAsync(JobCall job)
        {
            IDbContextOutbox<Billing> outbox = job.Services.GetRequiredService<IDbContextOutbox<Billing>>();
            await job.Db.Database.ExecuteFencedAsync(async _ =>
            {
                await outbox.PublishAsync(new Billed(job.Tick.Time));
                await job.Db.AddInvoiceAsync();
            });
            await outbox.FlushOutgoingMessagesAsync();
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_outbox_of_CAP_sends_one_message(bool failsAfterCommit)
    {
        string schema = failsAfterCommit ? "cap_after" : "cap_before";
        BrokerStandIn broker = new();

        await RunAsync(
            async job =>
            {
                // CAP creates its tables in the background.
                await Eventually.IsTrueAsync(
                    "CAP has its tables", async _ => await CountAsync($"pg_tables WHERE schemaname = '{schema}'") > 1);
                await Create<BillWithCap>(job).RunAsync(job.Tick, job.Lost);
            },
            failsAfterCommit,
            services => services.AddSingleton(new CapMessageQueueMakerService("stand-in"))
                .AddSingleton<ITransport>(broker).AddSingleton<IConsumerClientFactory>(broker)
                .AddCap(cap => cap.UsePostgreSql(
                    storage => (storage.ConnectionString, storage.Schema) = (database.ConnectionString, schema))),
            () => Eventually.IsTrueAsync("the message is sent", _ => Task.FromResult(!broker.Sent.IsEmpty)));

        broker.Sent.ShouldBe(["billed"]);
        (await CountAsync($"{schema}.published")).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_transaction_of_the_driver_commits_one_effect() => await RunAsync(
        async job =>
        {
            (_, Tick tick, Leadership leadership, CancellationToken lost) = job;
            SqlFence fence = job.Fence;
            await using NpgsqlConnection connection = new(database.ConnectionString);
            await connection.OpenAsync();
            const string AddInvoice = """INSERT INTO "Invoices" ("CustomerId", "Cents", "Version") VALUES (1, 5, '')""";

            await using var transaction = await connection.BeginTransactionAsync(lost);
            if (!await fence.ClaimOnceAsync(transaction, leadership.Token, tick, lost)) return;
            await connection.ExecuteAsync(AddInvoice, transaction: transaction);
            await transaction.CommitAsync(lost);
        },
        failsAfterCommit: true,
        _ => { });

    private static T Create<T>(JobCall job) => ActivatorUtilities.CreateInstance<T>(job.Services);

    private async Task RunAsync(
        Func<JobCall, Task> work, bool failsAfterCommit, Action<IServiceCollection> register, Func<Task>? beforeStop = null)
    {
        LostConnection fault = new() { IsOver = failsAfterCommit };
        List<Exception> errors = [];
        string attempts = await database.RunAsync(
            async job =>
            {
                Exception? error = await Record.ExceptionAsync(() => work(job));
                if (error is not null) errors.Add(error);
                if (error is not null || job.Tick.Attempt == 1) throw new FormatException();
            },
            services => register(services.ConfigureDbContext<Billing>(options => options.AddInterceptors(fault))),
            beforeStop);

        attempts.ShouldBe("Failed Succeeded", string.Join('\n', errors));
        errors.Count.ShouldBe(failsAfterCommit ? 0 : 1);
        errors.ShouldAllBe(error => error is PostgresException || error.Message.Contains("retry in a new scope"));
        (await database.ReadAsync()).ShouldBe("0: 1 5");
        database.UnprotectedWrites.ShouldBeEmpty();
    }

    private async Task<int> CountAsync(string rows)
    {
        await using NpgsqlConnection connection = new(database.ConnectionString);
        return await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {rows}");
    }

    public sealed record Billed(DateTimeOffset Time);

    private sealed class LostConnection : SaveChangesInterceptor
    {
        public bool IsOver { get; set; }

        public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (IsOver) return result;
            IsOver = true;
            await ((Billing)eventData.Context!).LoseConnectionAsync();
            return result;
        }
    }

    internal sealed class InTransaction<TRequest, TResponse>(Billing db) : IPipelineBehavior<TRequest, TResponse>
        where TRequest : notnull
    {
        public Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken) =>
            db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
                TResponse response = await next(cancellationToken);
                await db.SaveChangesAsync(cancellationToken);
                await transaction.CommitAsync(cancellationToken);
                return response;
            });
    }

    internal sealed class BrokerStandIn : ITransport, IConsumerClientFactory
    {
        public ConcurrentQueue<string> Sent { get; } = [];

        public BrokerAddress BrokerAddress => new("stand-in", "");

        public Task<OperateResult> SendAsync(TransportMessage message)
        {
            Sent.Enqueue(message.GetName());
            return Task.FromResult(OperateResult.Success);
        }

        public Task<IConsumerClient> CreateAsync(string groupName, byte groupConcurrent) => throw new NotSupportedException();
    }

#pragma warning disable IDE0040, CA1725 // On the page, the classes are not nested.
    sealed record Bill(Tick Tick) : IRequest<bool>;

    sealed class BillHandler(Billing db) : IRequestHandler<Bill, bool>
    {
        public async Task<bool> Handle(Bill request, CancellationToken lost)
        {
            if (!await db.Database.ClaimOnceAsync(request.Tick, lost)) return false;
            db.Invoices.Add(new Invoice { CustomerId = 1, Cents = 5 });
            await db.SaveChangesAsync(lost);
            return true;
        }
    }

    sealed class BillWithWolverine(Billing db, IDbContextOutbox<Billing> outbox)
    {
        public async Task RunAsync(Tick tick, CancellationToken lost) =>
            await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync(lost);
                if (!await db.Database.ClaimOnceAsync(tick, lost)) return;
                db.Invoices.Add(new Invoice { CustomerId = 1, Cents = 5 });
                await outbox.PublishAsync(new Billed(tick.Time));
                await outbox.SaveChangesAndFlushMessagesAsync(lost);   // commits
            });
    }

    sealed class BillWithCap(Billing db, ICapPublisher publisher)
    {
        public async Task RunAsync(Tick tick, CancellationToken lost) =>
            await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using var transaction = db.Database.BeginTransaction(publisher);
                if (!await db.Database.ClaimOnceAsync(tick, lost)) return;
                db.Invoices.Add(new Invoice { CustomerId = 1, Cents = 5 });
                await publisher.PublishAsync("billed", new Billed(tick.Time), cancellationToken: lost);
                await db.SaveChangesAsync(lost);
                await transaction.CommitAsync(lost);
            });
    }
}
