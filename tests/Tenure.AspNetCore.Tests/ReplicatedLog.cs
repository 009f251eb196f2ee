using System.Collections.Concurrent;

namespace Tenure.AspNetCore.Tests;

/// <summary>Processes of the sample ReplicatedLog, and the clients of one of its keys.</summary>
internal sealed class ReplicatedLog : IAsyncDisposable
{
    private const string Key = "orders";

    private readonly TempFolder _folder = new(inMemory: true);
    private readonly Dictionary<string, PortLease> _ports = [];
    private readonly Dictionary<string, ChildProcess> _members = [];
    private readonly List<ChildProcess> _started = [];
    private readonly CancellationTokenSource _stopWriting = new();
    private readonly List<Task> _writers = [];
    private readonly LeaderElection _election;

    public ReplicatedLog(params string[] names)
    {
        _election = LeaderElection.CreateLocal("log", new LocalOptions { Directory = Elections });
        Group = new PartitionGroup(_election);
        foreach (string name in names) Start(name);
    }

    public PartitionGroup Group { get; }

    public string Elections => _folder["elections"];

    public HttpClient Client { get; } = new() { Timeout = Eventually.Deadline };

    /// <summary>The texts that the writers have had confirmed.</summary>
    public ConcurrentQueue<string> Confirmed { get; } = [];

    public ChildProcess this[string name] => _members[name];

    public static string NameOf(GroupMember member) => member.CandidateId.Split('@')[0];

    public static int PartitionIn(GroupSnapshot group) => group.PartitionOf(Key);

    public static GroupMember? OwnerIn(GroupSnapshot group) => group.OwnerOf(Key);

    /// <summary>The members other than the owner that are in sync.</summary>
    public static GroupMember[] FollowersIn(GroupSnapshot group) => OwnerIn(group) is { } owner
        ? [.. group.Members.Where(member => member.ReplicaId != owner.ReplicaId
            && group.InSyncReplicasOf(PartitionIn(group)).Contains(member.ReplicaId))]
        : [];

    public void Start(string name)
    {
        if (!_ports.ContainsKey(name)) _ports[name] = PortLease.Take();
        _started.Add(_members[name] = ChildProcess.Start(
            "dotnet",
            [SampleSuite.Built("ReplicatedLog"), "--name", name, "--urls", $"{AddressOf(name)}", "--directory", Elections, "--lease", "2"],
            workingDirectory: _folder.FullName));
    }

    public async Task EndAsync(string name, Signal signal)
    {
        _members[name].Send(signal);
        await _members[name].WaitForExitAsync();
    }

    public Task<GroupSnapshot> WaitForAsync(string what, Func<GroupSnapshot, bool> holds) => Eventually.HasAsync(
        what, async cancellationToken => await Group.GetAsync(cancellationToken) is var group && holds(group) ? group : null);

    /// <summary>
    /// Makes all writes to the group's record fail, at a moment when the key has this many followers. Reads and leases go on.
    /// A folder takes the name of the record's next file.
    /// </summary>
    public async Task<(GroupSnapshot Group, Action Thaw)> FreezeAsync(int followers)
    {
        while (true)
        {
            await WaitForAsync($"{followers} followers are in sync", group => FollowersIn(group).Length == followers);
            string last = Directory.GetFiles(Elections, "*.value", SearchOption.AllDirectories)
                .MaxBy(file => long.Parse(Path.GetFileNameWithoutExtension(file)))!;
            string next = Path.Combine(Path.GetDirectoryName(last)!, $"{long.Parse(Path.GetFileNameWithoutExtension(last)) + 1}.value");
            if ((await Command.RunAsync("mkdir", [next])).ExitCode != 0) continue;
            GroupSnapshot frozen = await Group.GetAsync();
            if (FollowersIn(frozen).Length == followers) return (frozen, () => Directory.Delete(next));
            Directory.Delete(next);
        }
    }

    /// <summary>Starts two clients for each member. They send each text once, whatever comes of it.</summary>
    public void StartWriters()
    {
        foreach ((int number, string name) in _ports.Keys.Concat(_ports.Keys).Index())
            _writers.Add(Task.Run(() => KeepWritingAsync(name, $"w{number}")));
    }

    public async Task StopWritersAsync()
    {
        await _stopWriting.CancelAsync();
        await Task.WhenAll(_writers);
    }

    public Task WaitForWritesAsync()
    {
        // Each writer can have one confirmation under way.
        int wanted = Confirmed.Count + _writers.Count + 10;
        return Eventually.IsTrueAsync("more entries are confirmed", () => Confirmed.Count >= wanted);
    }

    public Task WriteAsync(string name, string text) =>
        Eventually.IsTrueAsync($"'{text}' is confirmed", cancellationToken => TryWriteAsync(name, text, cancellationToken));

    public Task<string[]> ReadAsync(string name) => Eventually.HasAsync(
        "the log is read", cancellationToken => Client.GetFromJsonAsync<string[]>($"{AddressOf(name)}logs/{Key}", cancellationToken));

    public async ValueTask DisposeAsync()
    {
        await StopWritersAsync();
        foreach (ChildProcess member in _started) await member.DisposeAsync();
        foreach (IDisposable each in (IDisposable[])[.. _ports.Values, Client, _stopWriting, _election, _folder]) each.Dispose();
    }

    private Uri AddressOf(string name) => new($"http://127.0.0.1:{_ports[name].Number}");

    private async Task<bool> TryWriteAsync(string name, string text, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await Client.PostAsync($"{AddressOf(name)}logs/{Key}?text={text}", null, cancellationToken);
        return response.IsSuccessStatusCode;
    }

    private async Task KeepWritingAsync(string name, string prefix)
    {
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(TestRun.Choose(150, 25)));
        for (int number = 0; !_stopWriting.IsCancellationRequested && await pace.WaitForNextTickAsync(); number++)
        {
            try
            {
                if (await TryWriteAsync(name, $"{prefix}-{number}", _stopWriting.Token)) Confirmed.Enqueue($"{prefix}-{number}");
            }
            catch (Exception exception) when (Eventually.IsNoResponse(exception))
            {
                // The entry is not confirmed, so the log may or may not have it.
            }
        }
    }
}
