using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Postgres.Tests;

/// <summary>Members of the previous release and of this version share a group of names.</summary>
[Trait("Category", "All")]
public sealed class MixedNamesTests : IAsyncLifetime
{
    /// <summary>It covers several reads of the list, and the time after which a member acts on differing lists.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<string> _names = new(Enumerable.Range(0, 30).Select(number => $"tenant-{number}"));
    private readonly ConcurrentDictionary<string, string> _owners = [];
    private readonly ConcurrentDictionary<string, long> _tokens = [];
    private readonly ConcurrentQueue<string> _violations = [];
    private readonly Dictionary<string, IHost> _hosts = [];
    private volatile string? _stuck;
    private volatile TaskCompletionSource _unstuck = new();
    private PostgresServer? _server;

    private GroupSnapshot Group => _hosts["new"].Services.GetRequiredService<PartitionGroup>().Current!;

    [SkippableFact]
    [Trait("Category", "Liveness")]
    [Trait("Category", "Long")]
    public async Task An_upgrade_and_a_rollback_with_a_stuck_name_run_no_name_twice_and_stop_writing()
    {
        Type released = Released.Previous.Load(typeof(NamesMember));
        _server = await PostgresServer.StartAsync();
        await StartAsync("old", released);
        await RunOnAsync("old");
        _hosts["old"].Services.GetService<PartitionGroup>().ShouldBeNull("its types are those of the release");

        await StartAsync("new", typeof(NamesMember));
        await RunOnAsync("old", "new");
        await StopWithStuckNameAsync("old", successor: "new");

        await StartAsync("rollback", released);
        await RunOnAsync("new", "rollback");
        await StopWithStuckNameAsync("new", successor: "rollback");

        _violations.ShouldBeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_member_of_the_release_that_joins_later_does_not_start_a_held_name()
    {
        Type released = Released.Previous.Load(typeof(NamesMember));
        _server = await PostgresServer.StartAsync();
        await StartAsync("stuck", typeof(NamesMember));
        await StartAsync("new", typeof(NamesMember));
        await RunOnAsync("stuck", "new");
        string stuck = await MakeNameStuckAsync("stuck");
        Task first = _hosts["stuck"].StopAsync();
        await Eventually.IsTrueAsync("its partition has moved", () => Group.OwnerOf(stuck)?.CandidateId == "new");

        await StartAsync("rollback", released);
        await RunOnAsync("stuck", "new", "rollback");
        Task second = _hosts["new"].StopAsync();
        await Eventually.IsTrueAsync("its work has ended", () => !_owners.Values.Contains("new"));
        await WaitUntilNothingIsWrittenAsync();

        _violations.ShouldBeEmpty();
        _unstuck.SetResult();
        await Task.WhenAll(first, second);
        await RunOnAsync("rollback");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _unstuck.TrySetResult();
        await Task.WhenAll(_hosts.Values.Select(host => host.StopAsync()));
        foreach (IHost host in _hosts.Values) host.Dispose();
        if (_server is not null) await _server.DisposeAsync();
    }

    private Task StartAsync(string member, Type version)
    {
        Func<string, long, CancellationToken, Task> work = (name, token, lost) => RunAsync(member, name, token, lost);
        MethodInfo build = version.GetMethod(nameof(NamesMember.Build))!;
        _hosts[member] = (IHost)build.Invoke(null, [member, _server!.ConnectionString, _names, work])!;
        return _hosts[member].StartAsync();
    }

    private async Task RunAsync(string member, string name, long token, CancellationToken lost)
    {
        if (token <= _tokens.GetValueOrDefault(name)) _violations.Enqueue($"the token of {name} has not risen");
        _tokens[name] = token;
        if (!_owners.TryAdd(name, member)) _violations.Enqueue($"{name} has started on {member} while it ran");
        await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (name == _stuck) await _unstuck.Task;
        _owners.TryRemove(name, out _);
    }

    private Task RunOnAsync(params string[] members) => Eventually.IsTrueAsync(
        $"all names run on {string.Join(" and ", members)}",
        () => _owners.Count == _names.Count && _owners.Values.ToHashSet().SetEquals(members));

    /// <summary>It also adds a name to the same partition, because a name without a neighbour is never held.</summary>
    private async Task<string> MakeNameStuckAsync(string member)
    {
        await WaitUntilNothingIsWrittenAsync();
        string stuck = _owners.First(owner => owner.Value == member).Key;
        GroupSnapshot group = Group;
        string neighbour = Enumerable.Range(0, int.MaxValue).Select(number => $"{member}-{number}")
            .First(name => group.PartitionOf(name) == group.PartitionOf(stuck));
        _unstuck = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _stuck = stuck;
        _names.Enqueue(neighbour);
        await Eventually.IsTrueAsync("the neighbour has started", () => _tokens.ContainsKey(neighbour));
        return stuck;
    }

    private async Task StopWithStuckNameAsync(string member, string successor)
    {
        string stuck = await MakeNameStuckAsync(member);
        GroupSnapshot group = Group;
        string[] others = [.. _names.Where(name => group.PartitionOf(name) != group.PartitionOf(stuck))];

        Task stopped = _hosts[member].StopAsync();
        await Eventually.IsTrueAsync(
            "the other partitions have moved", () => others.All(name => _owners.GetValueOrDefault(name) == successor));
        await WaitUntilNothingIsWrittenAsync();
        _violations.ShouldBeEmpty();

        _unstuck.SetResult();
        await stopped;
        await RunOnAsync(successor);
    }

    private Task WaitUntilNothingIsWrittenAsync()
    {
        object? last = null;
        Stopwatch unchanged = Stopwatch.StartNew();
        return Eventually.IsTrueAsync("no record changes", async _ =>
        {
            object? versions = await _server!.AskAsync("SELECT sum(version) FROM tenure_election_record");
            if (!Equals(versions, last)) unchanged.Restart();
            last = versions;
            return unchanged.Elapsed > QuietTime;
        });
    }
}
