using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests;

public sealed partial class PostgresWriteTests
{
    [SkippableFact]
    public async Task A_leader_that_is_paused_in_a_TransactionScope_commits_nothing()
    {
        await using Leader leader = await Leader.StartAsync(Database);

        Exception? error = await Record.ExceptionAsync(() => leader.InWorkAsync(async shop =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await shop.AddOrderAsync("before");
            await SupersedeOutsideScopeAsync(leader);
            for (int retry = 0; retry < 3; retry++) await Record.ExceptionAsync(() => shop.Orders.ExecuteDeleteAsync());
            scope.Complete();
        }));

        (await Database.ReadAsync()).ShouldBe(["seed"]);
        error.ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task A_scope_that_times_out_between_the_check_and_its_write_lets_no_former_leader_write()
    {
        BeforeCommand pause = new();
        await using Leader leader = await Leader.StartAsync(Database, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(options => Database.Configure(options.AddInterceptors(pause))));
        bool isSuperseded = false;
        pause.Action = async () =>
        {
            Transaction.Current!.Rollback();
            await SupersedeOutsideScopeAsync(leader);
            isSuperseded = true;
        };

        await Record.ExceptionAsync(() => leader.InWorkAsync(async shop =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await shop.Orders.ExecuteDeleteAsync();
        }));

        isSuperseded.ShouldBeTrue();
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    private static async Task SupersedeOutsideScopeAsync(Leader leader)
    {
        using TransactionScope none = new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        await leader.SupersedeAsync();
    }

    private sealed class BeforeCommand : DbCommandInterceptor
    {
        public Func<Task> Action { get; set; } = () => Task.CompletedTask;

        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            await Action();
            return result;
        }
    }
}
