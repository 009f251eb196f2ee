using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests;

// What a job reaches through its commands, its queries and its own context.
public abstract partial class AtomicJobTests
{
    [SkippableTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_commands_transaction_and_connection_are_those_that_the_job_has(bool isAtomic, bool fails)
    {
        await using AtomicHost host = new(database) { IsAtomic = isAtomic };

        Exception? failure = await Record.ExceptionAsync(() => host.RunAsync(async job =>
        {
            foreach (string text in (string[])["committed", "rolled back", "closed", "last"])
            {
                await using DbCommand command = job.Connection.CreateCommand();
                await command.Connection!.OpenAsync();
                command.Transaction = await command.Connection.BeginTransactionAsync();
                command.CommandText = $"INSERT INTO orders (text) VALUES ('{text}')";
                await command.ExecuteNonQueryAsync();
                if (text == "rolled back") await command.Transaction.RollbackAsync();
                else if (text != "closed") await command.Transaction.CommitAsync();
                await command.Connection.CloseAsync();
            }

            if (fails) throw new FormatException();
        }));

        (failure?.GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await database.ReadAsync()).ShouldBe(fails ? ["seed"] : ["seed", "committed", "last"]);
    }

    [SkippableTheory]
    [InlineData("scoped", false)]
    [InlineData("scoped", true)]
    [InlineData("pooled", false)]
    [InlineData("pooled factory", false)]
    [InlineData("shared connection", false)]
    public async Task A_job_may_dispose_of_its_context(string contexts, bool fails)
    {
        await using AtomicHost host = new(database) { Register = services => Register(services, contexts) };

        Exception? failure = await Record.ExceptionAsync(() => host.RunAsync(async job =>
        {
            await using (Shop unitOfWork = job.Shop) await unitOfWork.AddOrderAsync("job");
            Task<int> request;
            using (ExecutionContext.SuppressFlow()) request = Task.Run(() => CountInRequestAsync(host));
            int seen = await request;
            await job.PublishAsync(handler => handler.Shop.AddOrderAsync($"a request saw {seen}"));
            if (fails) throw new FormatException();
        }));

        (failure?.GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await database.ReadAsync()).ShouldBe(fails ? ["seed"] : ["seed", "job", "a request saw 1"]);

        static async Task<int> CountInRequestAsync(AtomicHost host)
        {
            await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
            return await scope.ServiceProvider.GetRequiredService<Shop>().Orders.CountAsync();
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loop_that_writes_gets_the_rows_from_before_its_writes(bool isSynchronous)
    {
        await using AtomicHost host = new(database);

        await host.RunAsync(async job =>
        {
            await job.Connection.ExecuteAsync(Insert, new[] { new { text = "b" }, new { text = "c" } });
            IQueryable<Order> orders = job.Shop.Orders.OrderBy(order => order.Id);
            IEnumerable<Order> blocking = orders.AsEnumerable().Select(order => order);
            await foreach (Order order in isSynchronous ? blocking.ToAsyncEnumerable() : orders.AsAsyncEnumerable())
            {
                if (order.Text != "seed") await job.Shop.AddOrderAsync($"{order.Text} of {job.Shop.Orders.ToList().Count}");
            }
        });

        (await database.ReadAsync()).ShouldBe(["seed", "b", "c", "b of 3", "c of 4"]);
    }

    /// <summary>EF Core has read ahead when it returns a row with a collection, and a split query has two readers.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loop_that_writes_gets_whole_collections(bool isSplit)
    {
        await using AtomicHost host = new(database);

        await host.RunAsync(async job =>
        {
            Shop shop = job.Shop;
            await job.Connection.ExecuteAsync(Insert, new[] { new { text = "b" }, new { text = "b" } });
            IQueryable<Order> orders = isSplit ? shop.Orders.AsSplitQuery() : shop.Orders;
            await foreach (var row in orders.OrderBy(order => order.Id)
                .Select(order => new { order.Text, Alike = shop.Orders.Where(other => other.Text == order.Text).ToList() })
                .AsAsyncEnumerable())
            {
                await shop.AddOrderAsync($"{row.Alike.Count} {row.Text}");
            }
        });

        (await database.ReadAsync()).ShouldBe(["seed", "b", "b", "1 seed", "2 b", "2 b"]);
    }
}
