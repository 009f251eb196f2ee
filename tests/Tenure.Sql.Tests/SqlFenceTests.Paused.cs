using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// A leader is paused with SIGSTOP while it writes through ADO.NET, Dapper and EF Core: see PausedLeader.
public abstract partial class SqlFenceTests<TDatabase>
{
    [SkippableFact]
    public Task No_write_of_a_paused_leader_lands_whatever_it_catches_and_retries() =>
        PauseLeaderAsync("Tenure.Sql.Tests");

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task No_write_of_a_paused_leader_lands_with_the_previous_drivers() =>
        PauseLeaderAsync("Tenure.Sql.PreviousDrivers");

    /// <summary>TENURE_STALE_ORM_WRITES sets the number of stale writes through Dapper and EF Core.</summary>
    private Task PauseLeaderAsync(string drivers) =>
        int.TryParse(Environment.GetEnvironmentVariable("TENURE_STALE_ORM_WRITES"), out int total)
            ? PauseLeaderAsync(drivers, total, writesPerCaller: 20)
            : PauseLeaderAsync(drivers, total: 1, writesPerCaller: 6);

    protected async Task PauseLeaderAsync(string drivers, int total, int writesPerCaller, string settings = "")
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection next = await Database.OpenAsync();
        await next.ExecuteAsync(Entries.Table);
        string program = typeof(PausedLeader).Assembly.Location.Replace("Tenure.Sql.Tests", drivers);
        await using ChildProcess leader = ChildProcess.Start(
            "dotnet", ["exec", program, PausedLeader.Verb, $"{Database.Dialect}", await Database.ConnectionStringAsync() + settings]);
        int tried = 0, pauses = 0, lines = 0;
        while (tried < total)
        {
            pauses++;
            await fence.RaiseAsync(next, Token(2 * pauses));
            await RequestAsync($"{Token(2 * pauses)} {writesPerCaller}");
            leader.Send(Signal.Stop);
            await fence.RaiseAsync(next, Token((2 * pauses) + 1));
            (string, long)[] before = await ReadAsync();
            leader.Send(Signal.Continue);

            int[] result = [.. (await RequestAsync("continue")).Split(' ').Select(int.Parse)];

            (await ReadAsync()).Except(before).ShouldBeEmpty("these callers wrote after the next leader's first read");
            result[1].ShouldBe(0, "stale transactions reported a commit");
            tried += result[0];
        }

        if (total > 1) Console.WriteLine($"{typeof(TDatabase).Name}, {drivers}: {tried} stale writes in {pauses} pauses, and none landed");

        async Task<string> RequestAsync(string line)
        {
            await leader.WriteLineAsync(line);
            await Eventually.IsTrueAsync("the leader responds", () => leader.Output.Lines.Count > lines || leader.HasExited);
            leader.HasExited.ShouldBeFalse($"{leader.Errors}");
            return leader.Output.Lines[lines++];
        }

        async Task<(string, long)[]> ReadAsync() =>
            [.. await next.QueryAsync<(string, long)>("SELECT writer, sum(writes) FROM entries GROUP BY writer")];
    }
}
