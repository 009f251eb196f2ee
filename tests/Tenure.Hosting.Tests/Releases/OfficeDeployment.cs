namespace Tenure.Hosting.Tests;

/// <summary>Replicas of <see cref="OfficeService"/> in any versions, on one database.</summary>
internal sealed class OfficeDeployment(ShopDatabase database, string schedule, TimeProvider clock) : IAsyncDisposable
{
    private readonly Dictionary<string, (IHost Host, Type Version)> _replicas = [];
    private readonly LastingWork _lasting = new();

    /// <param name="replica">The candidate's name.</param>
    /// <param name="version"><see cref="OfficeService"/>, or what <see cref="Released.Load"/> returns for it.</param>
    public async Task<IHost> StartAsync(string replica, Type version)
    {
        IHost host = Call<IHost>(
            version, nameof(OfficeService.Build), replica, database.For(replica), schedule, clock, _lasting.On(replica));
        _replicas.Add(replica, (host, version));
        await host.StartAsync();
        return host;
    }

    public async Task StopAsync(string replica)
    {
        using IHost host = _replicas[replica].Host;
        _replicas.Remove(replica);
        await host.StopAsync();
    }

    public Task PauseAsync(string replica, string job) =>
        Call<Task>(_replicas[replica].Version, nameof(OfficeService.PauseAsync), _replicas[replica].Host, job);

    public Task<string[]> DescribeJobsAsync(string replica) =>
        Call<Task<string[]>>(_replicas[replica].Version, nameof(OfficeService.DescribeJobsAsync), _replicas[replica].Host);

    /// <summary>Returns when a replica reads this fact about each of the <see cref="OfficeService.Jobs"/>.</summary>
    public Task AllJobsAsync(string replica, string fact) => Eventually.IsTrueAsync($"each job {fact}", async _ =>
    {
        string[] facts = [.. (await DescribeJobsAsync(replica)).Where(line => !line.EndsWith("Running", StringComparison.Ordinal))];
        return OfficeService.Jobs.All(job => facts.Any(line => line.StartsWith($"{job} {fact}", StringComparison.Ordinal)));
    });

    public Task LastingWorkRunsOnAsync(string prefix) => _lasting.RunsOnAsync(prefix, OfficeService.LastingWorks);

    public Task ReserveLeadsAsync() => Eventually.IsTrueAsync(
        "a replica leads the election without work",
        () => _replicas.Values.Any(replica => Call<bool>(replica.Version, nameof(OfficeService.LeadsGateway), replica.Host)));

    /// <summary>No step has run twice, and each start of lasting work had a higher token than the one before it.</summary>
    public async Task ShouldHaveOneSeedAndRisingTokensAsync()
    {
        (await database.EffectsAsync("prepare")).ShouldHaveSingleItem();
        (await database.EffectsAsync("seed")).ShouldHaveSingleItem();
        foreach (string work in OfficeService.LastingWorks)
        {
            List<Effect> starts = await database.EffectsAsync(work);
            starts.Select(start => start.Token).ShouldBeInOrder();
            starts.GroupBy(start => start.Token).ShouldAllBe(leadership => leadership.DistinctBy(start => start.Replica).Count() == 1);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string replica in _replicas.Keys.ToArray()) await StopAsync(replica);
    }

    private static T Call<T>(Type version, string method, params object[] arguments) =>
        (T)version.GetMethod(method)!.Invoke(obj: null, arguments)!;
}
