using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>Members of the group <c>orders</c> in one directory, and <c>tenure partitions</c> for it.</summary>
internal sealed class GroupProcesses : IDisposable
{
    /// <summary>Prints one <see cref="Started"/>, and "overlap" if the partition's last command still runs.</summary>
    public const string Announce =
        "[ -e $TENURE_PARTITION ] && [ -e /proc/$(cat $TENURE_PARTITION) ] && echo overlap >&2; echo $$ >$TENURE_PARTITION; "
        + "echo $TENURE_PARTITION $TENURE_TOKEN $$ $PPID";

    public GroupProcesses()
    {
        Election = LeaderElection.CreateLocal("orders", new LocalOptions { Directory = Folder["elections"] });
        Group = new PartitionGroup(Election);
    }

    public TempFolder Folder { get; } = new();

    public LeaderElection Election { get; }

    public PartitionGroup Group { get; }

    /// <summary>Waits for this many lines of <see cref="Announce"/>, and returns all of them.</summary>
    public static async Task<Started[]> StartsAsync(ChildProcess run, int count) =>
    [
        .. (await run.Output.WaitForLinesAsync(count))
            .Select(line => line.Split(' ').Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToArray())
            .Select(numbers => new Started((int)numbers[0], numbers[1], (int)numbers[2], (int)numbers[3])),
    ];

    /// <param name="options">Separated by spaces. Without a lease among them, it is too long to expire in a test.</param>
    /// <param name="script">Runs in the test's folder.</param>
    public ChildProcess Start(string candidate, string options, string script) => TenureCommand.Start(
    [
        "run", "orders", "--directory", Folder["elections"], "--candidate", candidate,
        .. (options.Contains("--lease", StringComparison.Ordinal) ? options : $"{options} --lease 120").Split(' '),
        "--", "sh", "-c", $"cd '{Folder.FullName}'; {script}",
    ]);

    /// <summary>Starts a member in this process, whose work only waits.</summary>
    public Task<IHost> JoinAsync(string candidate, int count, bool hasReplicas = false) =>
        JoinAsync(candidate, builder => builder.RunForEachPartition(
            count,
            (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost),
            group => (group.SettleTime, group.HasReplicas) = (TimeSpan.Zero, hasReplicas)));

    public async Task<IHost> JoinAsync(string candidate, Action<LeaderElectionBuilder> addWork)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        addWork(builder.Services
            .AddLeaderElection("orders", options => (options.CandidateId, options.LeaseDuration) = (candidate, TimeSpan.FromMinutes(2)))
            .UseLocal(local => local.Directory = Folder["elections"]));
        IHost host = builder.Build();
        await host.StartAsync();
        PartitionGroup own = host.Services.GetRequiredService<PartitionGroup>();
        await Eventually.IsTrueAsync($"{candidate} has joined", () => own.Self is not null);
        return host;
    }

    /// <summary>Waits until the members, the oldest first, own this many partitions each.</summary>
    public Task<GroupSnapshot> OwnAsync(params int[] counts) => Eventually.HasAsync(
        $"the members own {string.Join(", ", counts)} partitions",
        async cancellationToken => await Group.GetAsync(cancellationToken) is var group
            && group.Members.Select(member => Enumerable.Range(0, group.PartitionCount).Count(each => member.Equals(group.OwnerOf(each))))
                .SequenceEqual(counts) ? group : null);

    public string[] Arguments(params string[] options) => ["partitions", "orders", "--directory", Folder["elections"], .. options];

    public Task<CommandOutput> PartitionsAsync(params string[] options) => TenureCommand.RunAsync(Arguments(options));

    public async Task ShouldSayAsync(int exitCode, string text, params string[] options)
    {
        await using ChildProcess command = TenureCommand.Start(Arguments(options));
        (await command.WaitForExitAsync()).ShouldBe(exitCode, command.Errors.ToString());
        (exitCode == 0 ? command.Output.ToString() : command.Errors.Lines.ShouldHaveSingleItem()).ShouldContain(text);
    }

    public void Dispose()
    {
        Election.Dispose();
        Folder.Dispose();
    }
}

/// <summary>One start of the command.</summary>
internal sealed record Started(int Partition, long Token, int Process, int Guard)
{
    public bool IsRunning => Directory.Exists($"/proc/{Process}");
}
