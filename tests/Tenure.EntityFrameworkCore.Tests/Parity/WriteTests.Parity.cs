namespace Tenure.EntityFrameworkCore.Tests;

// This part of the comparison is in this class, because it has a server of each kind.
public abstract partial class WriteTests<TDatabase>
{
    private const string Untouched = "leaves seed";

    [SkippableFact]
    public async Task Existing_code_behaves_as_without_Tenure_for_the_leader_and_writes_nothing_for_a_former_one()
    {
        Operation? current = null;
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(Configure));
        await using ServiceProvider plain = new ServiceCollection().AddDbContext<Shop>(Configure).BuildServiceProvider();
        await using Shop kind = database.Open();
        Operation[] rows = [.. FacadeMethods.All, .. ExistingCode.All.Where(row => row.WorksOn!(kind))];
        List<string> wrong = [];

        foreach (Operation row in rows)
        {
            current = row;
            string fenced = await TraceAsync(() => leader.InWork(() => RunAsync(leader.WorkServices, row)));
            if (row.Refusal is { } fix && row.IsRefusedBy(kind))
            {
                bool isRefused = Throws(fenced) && IsUntouched(fenced) && leader.Problems.Contains(fix, StringComparison.Ordinal);
                if (!isRefused) wrong.Add($"{row.Name}: {fenced}, with '{leader.Problems}'");
                continue;
            }

            string expected = await TraceAsync(() => RunAsync(plain, row));
            if (fenced != expected || (row.WorksOn is not null && Throws(expected))) wrong.Add($"{row.Name}: {fenced}, but {expected}");
        }

        await leader.SupersedeAsync();
        foreach (Operation row in rows)
        {
            current = row;
            string stale = await TraceAsync(() => leader.InWork(() => RunAsync(leader.WorkServices, row)));
            if (!IsUntouched(stale)) wrong.Add($"{row.Name}, as a former leader: {stale}");
        }

        wrong.ShouldBeEmpty(string.Join('\n', wrong));

        void Configure(DbContextOptionsBuilder options)
        {
            database.Configure(options);
            current?.Configure(options);
        }

        static bool Throws(string trace) => trace.StartsWith("throws", StringComparison.Ordinal);
    }

    private static bool IsUntouched(string trace) => trace.EndsWith(Untouched, StringComparison.Ordinal);

    private static async Task<object?> RunAsync(IServiceProvider services, Operation row)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        return await row.RunAsync(scope.ServiceProvider.GetRequiredService<Shop>());
    }

    private async Task<string> TraceAsync(Func<Task<object?>> run)
    {
        object? result = null;
        Exception? error = await Record.ExceptionAsync(async () => result = await run());
        string outcome = error is null ? $"returns {result}" : $"throws {error.GetBaseException().Message}";
        string trace = $"{outcome} and leaves {string.Join(',', await database.ReadAsync())}";
        if (!IsUntouched(trace)) await database.ResetAsync();
        return trace;
    }
}
