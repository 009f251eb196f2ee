namespace Tenure.EntityFrameworkCore.Tests;

public abstract partial class WriteTests<TDatabase>
{
    /// <summary>A check of the fence would refuse this leader. It would also fail on a read replica, because it locks a row.</summary>
    [SkippableFact]
    public async Task A_query_with_subqueries_does_not_check_the_fence()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await leader.SupersedeAsync();

        await leader.InWorkAsync(async shop =>
        {
            IQueryable<Order> page = shop.Orders.TagWith("Report(); page 1").OrderBy(order => order.Id).Take(10);
            (await page.Select(order => order.Text.Trim()).Distinct().CountAsync()).ShouldBe(1);
            (await page.GroupBy(order => order.Text).Select(same => same.OrderBy(order => order.Id).First()).ToListAsync())
                .ShouldHaveSingleItem();
            (await shop.Orders.FromSqlRaw("SELECT * FROM orders").AnyAsync()).ShouldBeTrue();
        });
    }
}

public sealed class SqliteQueryTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    [Fact]
    public async Task Work_can_query_and_write_for_each_row_of_a_raw_query()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await foreach (Order order in shop.Orders.FromSqlRaw("SELECT * FROM orders;").AsAsyncEnumerable())
            {
                order.Text = (await shop.Database.SqlQuery<string>($"SELECT upper({order.Text})").ToListAsync()).Single();
                await shop.SaveChangesAsync();
            }
        });

        (await database.ReadAsync()).ShouldBe(["SEED"]);
    }
}
