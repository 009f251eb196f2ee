using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Tenure.Embedded.Tests.Deployments;

/// <summary>The machines of one service, and what an operator can do with them. It knows only what the replicas print.</summary>
internal sealed partial class Fleet : IAsyncDisposable
{
    public static readonly ImmutableArray<string> Machines = ["report-0", "report-1", "report-2", "report-3", "report-4"];

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// A drill starts hundreds of processes that live for seconds, and share a few cores. These settings save CPU time, and keep a
    /// busy machine from causing most of the elections.
    /// </summary>
    private static readonly string[] DrillSettings =
    [
        "DOTNET_TieredPGO=0", "DOTNET_TC_CallCounting=0", "DOTNET_EnableWriteXorExecute=0",
        "Embedded__HeartbeatInterval=200ms", "Embedded__ElectionTimeout=1500ms",
    ];

    private readonly bool _hasDefaultSettings;
    private readonly TempFolder _disks;
    private readonly SortedDictionary<string, (ChildProcess Process, Release Release)> _running = [];
    private readonly Dictionary<string, string> _addresses = [];
    private readonly List<Printed> _ended = [];
    private readonly List<string> _log = [];
    private int _usedAddresses;

    private Fleet(Network network, bool hasDefaultSettings) =>
        (Network, _hasDefaultSettings, _disks) = (network, hasDefaultSettings, new TempFolder(inMemory: !hasDefaultSettings));

    public Network Network { get; }

    public string[] Running => [.. _running.Keys];

    public History History => new([.. _ended, .. Running.Select(PrintedBy)]);

    /// <summary>The running replica whose work has begun last.</summary>
    public string? LastLeader => new History([.. Running.Select(PrintedBy)]).Leads.LastOrDefault()?.Name;

    /// <summary>The operator's steps and the logs of all processes, in the order of their times.</summary>
    public IEnumerable<string> Log => _log.Concat(Running.SelectMany(LogOf)).Order(StringComparer.Ordinal);

    /// <param name="hasDefaultSettings">For a measurement: the library's and the runtime's defaults, and a real disk.</param>
    public static async Task<Fleet> StartAsync(bool hasDefaultSettings = false) =>
        new(await Network.StartAsync(Machines), hasDefaultSettings);

    public string NewAddress() => $"10.7.{_usedAddresses / 250}.{(_usedAddresses++ % 250) + 1}";

    /// <summary>Gives each of these replicas a new address.</summary>
    public ImmutableSortedDictionary<string, string> NewPeers(IEnumerable<string> names) =>
        names.ToImmutableSortedDictionary(name => name, _ => NewAddress());

    public Release ReleaseOf(string name) => _running[name].Release;

    public string HealthOf(string name) => LinesOf(name).LastOrDefault(line => line.StartsWith("health ", StringComparison.Ordinal)) ?? "";

    public void Note(string step) =>
        _log.Add($"{DateTime.UtcNow.ToString(ReplicaProgram.TimeFormat, CultureInfo.InvariantCulture)}== {step} ({ReplicaProgram.Now})");

    /// <param name="address">The machine's IP address, if the release has a host name.</param>
    public async Task StartAsync(string name, Release release, string? address = null)
    {
        address ??= release.Peers.GetValueOrDefault(name) ?? _addresses[name];
        if (_addresses.GetValueOrDefault(name) != address) await Network.SetAddressAsync(name, _addresses[name] = address);
        Note($"start {name} at {address} with {release}");
        string[] variables =
        [
            $"Embedded__Name={name}", $"Embedded__DataDirectory={_disks[name]}", .. release.Variables,
            .. _hasDefaultSettings ? ["DefaultSettings=true"] : DrillSettings,
        ];
        _running.Add(name, (Network.Start(name, variables, ReplicaProgram.Verb), release));
    }

    public async Task StopAsync(params string[] names)
    {
        Note($"stop {string.Join(' ', names)}");
        foreach (string name in names) _running[name].Process.Send(Signal.Terminate);
        foreach (string name in names)
        {
            (await _running[name].Process.WaitForExitAsync()).ShouldBe(0, $"the exit code of '{name}'");
            await RetireAsync(name, killedAt: null);
        }
    }

    public async Task KillAsync(string name)
    {
        Note($"kill {name}");
        ThrowIfOneHasExited();
        _running[name].Process.Send(Signal.Kill);
        TimeSpan killedAt = ReplicaProgram.Now;
        await _running[name].Process.WaitForExitAsync();
        await RetireAsync(name, killedAt);
    }

    public void LoseDisk(string name)
    {
        Note($"empty the disk of {name}");
        if (Directory.Exists(_disks[name])) Directory.Delete(_disks[name], recursive: true);
    }

    /// <summary>Waits like a rolling deployment with a readiness probe: until these processes have read from the cluster.</summary>
    public Task ReadyAsync(params string[] names) => WaitAsync(
        $"{string.Join(", ", names)} can read",
        () => names.All(name => LinesOf(name).Any(line => line.StartsWith("read ", StringComparison.Ordinal))));

    /// <summary>Waits until the health check of each listed replica shows the list as its voters, and all of them as working.</summary>
    public Task FollowsAsync(Release release) => WaitAsync(
        $"the voters are {string.Join(", ", release.Names)}",
        () => release.Names.All(name => Voter().Matches(HealthOf(name)).Select(voter => voter.Groups["name"].Value + voter.Groups["fault"])
            .SequenceEqual(release.Names)));

    /// <summary>Waits until the cluster follows the list, and then until each replica has written and a leader has its lease.</summary>
    public async Task SettledAsync(Release release)
    {
        await FollowsAsync(release);
        TimeSpan since = ReplicaProgram.Now;
        await WaitAsync("each replica writes, and one leads", () =>
        {
            History recent = new([.. Running.Select(PrintedBy)]);
            return release.Names.All(name => recent.Writes.Any(write => write.Name == name && write.At > since))
                && recent.Leads.Any(lead => lead.Until > ReplicaProgram.Now);
        });
        await FollowsAsync(release);
    }

    public async Task WaitAsync(string what, Func<bool> condition)
    {
        await Eventually.IsTrueAsync(what, _ => Task.FromResult(condition() || Running.Any(HasExited)), PollInterval);
        ThrowIfOneHasExited();
    }

    /// <summary>Runs a scenario and checks the history. A failure has the health checks and the end of the log.</summary>
    public async Task CheckAsync(Func<Task> scenario)
    {
        int earlierLines = Log.Count();
        try
        {
            await scenario();
            History.Violations().ShouldBeEmpty();
        }
        catch (Exception exception) when (exception is TimeoutException or ShouldAssertException)
        {
            string[] lines =
            [
                exception.Message, .. History.Violations().Take(10), .. Running.Select(name => $"{name} {HealthOf(name)}"),
                .. Log.Skip(earlierLines).Take(1000),
            ];
            throw new ShouldAssertException(string.Join('\n', lines));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((ChildProcess process, _) in _running.Values) await process.DisposeAsync();
        await Network.DisposeAsync();
        _disks.Dispose();
    }

    [GeneratedRegex(@"'(?<name>[^']+)' \((leader|voter)(?<fault>[^)]*)\)")]
    private static partial Regex Voter();

    private IReadOnlyList<string> LinesOf(string name) => _running[name].Process.Output.Lines;

    private Printed PrintedBy(string name) => new(name, LinesOf(name));

    private bool HasExited(string name) => _running[name].Process.HasExited;

    private void ThrowIfOneHasExited() => Running.Where(HasExited).ShouldBeEmpty("replicas have exited by themselves");

    /// <summary>The lines of an unhandled exception have no time, so they get that of the line before them.</summary>
    private IEnumerable<string> LogOf(string name)
    {
        string time = "";
        foreach (string line in _running[name].Process.Errors.Lines)
        {
            bool hasTime = line is [_, _, ':', _, _, ':', ..];
            if (hasTime) time = line[..ReplicaProgram.TimeFormat.Length];
            yield return hasTime ? $"{time}{name} {line[time.Length..]}" : $"{(time == "" ? "at the end " : time)}{name} {line}";
        }
    }

    private async Task RetireAsync(string name, TimeSpan? killedAt)
    {
        _ended.Add(PrintedBy(name) with { KilledAt = killedAt });
        _log.AddRange(LogOf(name));
        await _running[name].Process.DisposeAsync();
        _running.Remove(name);
    }
}
