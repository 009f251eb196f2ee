namespace Tenure.EndToEnd.Tests.Clients;

/// <summary>
/// The first day of a user of etcd's clients for Go, Python and Node.js. One program for each language does what the
/// client's manual teaches, on three members of etcd and on three of Tenure. It must see the same.
/// </summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class FirstDayTests
{
    private static readonly ClusterOptions ThreeMembers = new(Members: 3);

    [SkippableTheory]
    [InlineData("day.go")]
    [InlineData("day.py")]
    [InlineData("day.js")]
    public async Task A_client_sees_on_tenure_what_it_sees_on_etcd(string name)
    {
        string source = Path.Combine(SourceTree.Root, "tests/Tenure.EndToEnd.Tests/Clients/Programs", name);
        using ClientProgram program = await ClientProgram.PrepareAsync(name, await File.ReadAllTextAsync(source));

        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(ThreeMembers);
        await using TenureCluster tenure = await TenureCluster.StartAsync(ThreeMembers);
        IReadOnlyList<string>[] seen = await Task.WhenAll(LiveAsync(program, etcd), LiveAsync(program, tenure));

        seen[0].Zip(seen[1]).Where(lines => lines.First != lines.Second)
            .Select(lines => $"etcd:   {lines.First}\ntenure: {lines.Second}").ShouldBeEmpty();
        seen[1].Count.ShouldBe(seen[0].Count);
    }

    /// <summary>Lets the program run to its end, kills and starts members as it asks, and returns what it wrote.</summary>
    private static async Task<IReadOnlyList<string>> LiveAsync(ClientProgram program, EtcdCompatibleCluster cluster)
    {
        await using ChildProcess day = program.Start(cluster.Endpoints);
        Task<int> end = day.WaitForExitAsync(TimeSpan.FromMinutes(2));
        for (int wishes = 1; await NextRequestAsync(day, wishes, end) is { } wish; wishes++)
        {
            ClusterMember member = cluster.Members[wish[^1] - '0'];
            if (wish.StartsWith("> kill", StringComparison.Ordinal))
            {
                await member.KillAsync();
                // A write that etcd passes on to the dead leader waits for seven seconds.
                await cluster.LeaderAmongAsync([.. cluster.Members.Except([member])]);
            }
            else
            {
                await member.RestartAsync();
                await cluster.UntilHealthyAsync();
            }
            await day.WriteLineAsync("done");
        }
        (await end).ShouldBe(0, $"on {cluster.ServerName}\n{day.Output}\n{day.Errors}");
        return day.Output.Lines;
    }

    /// <summary>The program's next line that asks for something, or null when it has ended.</summary>
    private static async Task<string?> NextRequestAsync(ChildProcess day, int number, Task end)
    {
        string[] Requests() => [.. day.Output.Lines.Where(line => line.StartsWith("> ", StringComparison.Ordinal))];
        await Eventually.IsTrueAsync("the program asks for something, or ends", () => end.IsCompleted || Requests().Length >= number);
        return Requests().ElementAtOrDefault(number - 1);
    }
}
