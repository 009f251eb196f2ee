using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>Three members that were restored from one file.</summary>
internal sealed class RestoredCluster : IAsyncDisposable
{
    private readonly PortLease[] _ports = [.. Enumerable.Range(0, 8).Select(_ => PortLease.Take())];
    private readonly TempFolder _folder = new();
    private readonly List<ChildProcess> _members = [];

    public string[] ClientUrls => [.. Enumerable.Range(0, 3).Select(i => Url(i))];

    public static async Task<RestoredCluster> StartAsync(string file)
    {
        RestoredCluster cluster = new();
        cluster._members.AddRange(await Task.WhenAll(Enumerable.Range(0, 3).Select(i => cluster.RestoreAsync(file, i, $"n{i}"))));
        foreach (string url in cluster.ClientUrls) await UntilHealthyAsync(url);
        return cluster;
    }

    /// <summary>Adds a member with an empty directory, and returns its client URL when it is healthy.</summary>
    public async Task<string> JoinAsync()
    {
        CommandOutput added = await TenureCommand.RunAsync("member", "add", "n3", "--peer-urls", Url(7), "--endpoints", Url(0));
        added.ShouldSucceed();
        string members = added.Lines[^1].Split(' ')[^1];
        _members.Add(TenureCommand.Start(
            "serve", "--name", "n3", "--data-dir", _folder["n3"], "--initial-cluster-state", "existing", "--initial-cluster", members,
            "--initial-advertise-peer-urls", Url(7), "--listen-peer-urls", Url(7), "--listen-client-urls", Url(6)));
        await UntilHealthyAsync(Url(6));
        return Url(6);
    }

    /// <summary>Restores one member once more, and returns what it says before it ends.</summary>
    public async Task<string> RestoreAgainAsync(string file)
    {
        await _members[2].DisposeAsync();
        _members[2] = await RestoreAsync(file, 2, "again");
        await _members[2].WaitForExitAsync();
        return $"{_members[2].Errors}";
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess member in _members) await member.DisposeAsync();
        _folder.Dispose();
        foreach (PortLease port in _ports) port.Dispose();
    }

    private static Task UntilHealthyAsync(string url) =>
        Eventually.IsTrueAsync(
            $"{url} is healthy",
            async _ => (await new Client(url, "no prefix").OutputOfAsync("", "endpoint", "health")).ExitCode == 0);

    private async Task<ChildProcess> RestoreAsync(string file, int i, string folder)
    {
        string members = string.Join(',', Enumerable.Range(0, 3).Select(each => $"n{each}={Url(each + 3)}"));
        string[] member =
        [
            "--name",
            $"n{i}",
            "--data-dir",
            _folder[folder],
            "--initial-cluster",
            members,
            "--initial-advertise-peer-urls",
            Url(i + 3),
        ];
        CommandOutput restored = await TenureCommand.RunAsync(["restore", file, .. member]);
        restored.ShouldSucceed();
        return TenureCommand.Start(
            ["serve", .. member, "--listen-peer-urls", Url(i + 3), "--listen-client-urls", Url(i), "--election-timeout", "1500"]);
    }

    private string Url(int port) => $"http://127.0.0.1:{_ports[port].Number}";
}
