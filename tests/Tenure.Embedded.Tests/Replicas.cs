using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Embedded.Tests;

/// <summary>
/// Hosts in this process that a test deploys one by one. Each has a letter as its name, and the work of one election. Two
/// leaders at once, or a token that does not rise, fail the test when it ends.
/// </summary>
internal sealed class Replicas : IAsyncDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly ConcurrentDictionary<char, IHost> _hosts = [];
    private readonly ConcurrentDictionary<char, LineLog> _logs = [];
    private readonly ConcurrentDictionary<char, PortLease> _ports = [];
    private readonly List<PortLease> _formerPorts = [];
    private readonly ConcurrentDictionary<char, Leadership> _working = [];
    private readonly ConcurrentQueue<long> _tokens = [];
    private readonly ConcurrentQueue<string> _overlaps = [];

    /// <summary>The options of the present release of the service, for each replica that starts from now on.</summary>
    public Action<EmbeddedOptions> Release { get; set; } = options => options.Elections = EmbeddedElections.OnStore;

    /// <summary>Runs while a replica leads, after its cancellation.</summary>
    public Func<Task> Drain { get; set; } = () => Task.CompletedTask;

    public long LastToken => _tokens.LastOrDefault();

    public string DirectoryOf(char name) => _folder[$"{name}"];

    public int PortOf(char name) => _ports.GetOrAdd(name, _ => PortLease.Take()).Number;

    public LineLog LogOf(char name) => _logs.GetOrAdd(name, _ => new LineLog(LogLevel.Information));

    public T Get<T>(char name)
        where T : notnull => _hosts[name].Services.GetRequiredService<T>();

    public void Move(char name)
    {
        if (_ports.TryRemove(name, out PortLease? former)) _formerPorts.Add(former);
    }

    public void LoseDisk(char name) => Directory.Delete(DirectoryOf(name), recursive: true);

    public async Task StartAsync(string names, string peers)
    {
        foreach (char peer in peers) PortOf(peer);
        await Task.WhenAll(names.Select(name => StartAsync(name, peers)));
    }

    public Task StopAsync(string names) => Task.WhenAll(names.Select(async name =>
    {
        _hosts.TryRemove(name, out IHost? host);
        await host!.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }));

    /// <summary>Restarts replicas one after the other. Each must have the cluster again before the next one stops.</summary>
    public async Task RollAsync(string names, string peers)
    {
        foreach (char name in names)
        {
            await StopAsync($"{name}");
            await StartAsync($"{name}", peers);
            await Eventually.IsTrueAsync($"'{name}' reads again", async token => await TryReadAsync(name, token) is not null);
        }
    }

    /// <summary>Waits until a replica works with a token above this one, and returns its name.</summary>
    public async Task<char> LeaderAsync(long above = 0) => (await Eventually.HasAsync("a replica leads", _ => Task.FromResult(
        _working.Where(work => work.Value.Token.Number > above).Select(work => $"{work.Key}").FirstOrDefault())))[0];

    public async Task<HealthReportEntry> HealthAsync(char name) =>
        (await Get<HealthCheckService>(name).CheckHealthAsync()).Entries.Values.Single();

    /// <summary>Waits until the health check of a replica says something.</summary>
    public async Task<HealthReportEntry> SaysAsync(char name, string words)
    {
        HealthReportEntry last = default;
        try
        {
            await Eventually.IsTrueAsync(words, async _ => (last = await HealthAsync(name)).Description!.Contains(words));
            return last;
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException(
                $"'{name}' says: {last.Description}\n{string.Join('\n', LogOf(name).Texts.TakeLast(20))}", exception);
        }
    }

    /// <summary>Waits until a replica sees exactly these working voters and learners.</summary>
    public Task SeesAsync(char name, string voters, string learners = "") => Eventually.IsTrueAsync(
        $"'{name}' sees the voters {voters} and the learners {learners}",
        () => ((LeaderElection)Get<ILeaderElection>(name)).Health.GetStatus().Members?.Rows.Where(row => row.Fault is null)
            .ToLookup(row => row.Role.StartsWith("learner", StringComparison.Ordinal), row => row.Name) is { } names
            && string.Concat(names[false]) == voters && string.Concat(names[true]) == learners);

    public Task WriteAsync(char name, string text) => Eventually.IsTrueAsync($"'{name}' writes", async token =>
    {
        IVersionedObject record = Get<ILeaderElection>(name).OpenRecord("note");
        return await TryReadAsync(name, token) is not null
            && await record.TryWriteAsync(Encoding.UTF8.GetBytes(text), (await record.ReadAsync(token))?.Version, token) is not null;
    });

    public Task<string> ReadAsync(char name) => Eventually.HasAsync($"'{name}' reads", token => TryReadAsync(name, token));

    public async ValueTask DisposeAsync()
    {
        await StopAsync(string.Concat(_hosts.Keys));
        _folder.Dispose();
        foreach (PortLease port in _ports.Values.Concat(_formerPorts)) port.Dispose();
        _overlaps.ShouldBeEmpty();
        _tokens.ShouldBe(_tokens.Order().Distinct());
    }

    private async Task<string?> TryReadAsync(char name, CancellationToken cancellationToken)
    {
        try
        {
            VersionedContent? note = await Get<ILeaderElection>(name).OpenRecord("note").ReadAsync(cancellationToken);
            return note is null ? "" : Encoding.UTF8.GetString(note.Content.Span);
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            return null;
        }
    }

    private async Task StartAsync(char name, string peers)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(LogOf(name));
        Action<EmbeddedOptions> release = Release;
        builder.Services.AddLeaderElection("work", options => (options.CandidateId, options.WarmUp) = ($"{name}", false))
            .UseEmbedded(options =>
            {
                (options.Name, options.DataDirectory) = ($"{name}", DirectoryOf(name));
                options.ElectionTimeout = TimeSpan.FromSeconds(1);
                foreach (char peer in peers) options.Peers[$"{peer}"] = $"127.0.0.1:{PortOf(peer)}";
                release(options);
            })
            .RunWhileLeader((leadership, lost) => WorkAsync(name, leadership, lost));
        IHost host = builder.Build();
        try
        {
            await host.StartAsync();
            _hosts[name] = host;
        }
        catch
        {
            await ((IAsyncDisposable)host).DisposeAsync();
            throw;
        }
    }

    private async Task WorkAsync(char name, Leadership leadership, CancellationToken lost)
    {
        foreach (char other in _working.Where(work => work.Value.Remaining > TimeSpan.Zero).Select(work => work.Key))
            _overlaps.Enqueue($"'{name}' leads beside '{other}'");
        _tokens.Enqueue(leadership.Token.Number);
        _working[name] = leadership;
        await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Drain();
        _working.TryRemove(name, out _);
    }
}
