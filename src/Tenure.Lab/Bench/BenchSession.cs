using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Etcd;
using Tenure.Wire.Etcd;

namespace Tenure.Lab.Bench;

/// <summary>One run of <c>tenure bench</c>. It lets the clusters take turns, and cleans up whatever happens.</summary>
internal sealed class BenchSession(IReadOnlyList<BenchCluster> clusters, int rounds, ProgressBar progress)
{
    public IReadOnlyList<BenchCluster> Clusters => clusters;

    public int Rounds => rounds;

    public ProgressBar Progress => progress;

    /// <summary>False if keys or leases are left.</summary>
    public bool IsCleanedUp { get; private set; } = true;

    /// <returns>For each scenario, the measurements of all clusters.</returns>
    public async Task<List<Measurement[]>> RunAsync(
        Func<BenchSession, CancellationToken, Task<List<Measurement[]>>> benchmark, CancellationToken cancellationToken)
    {
        try
        {
            // A wrong address or password of the last cluster must not cost the first one any revisions.
            foreach (BenchCluster cluster in clusters) await cluster.ViewAsync(cancellationToken);
            foreach (BenchCluster cluster in clusters) await cluster.ClaimAsync(cancellationToken);
            return await benchmark(this, cancellationToken);
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.PermissionDenied)
        {
            throw new CommandFailedException($"{exception.Message}; set --prefix to keys that ETCDCTL_USER may read and write");
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.UserEmpty)
        {
            throw new CommandFailedException(EtcdctlVariables.Explain(exception));
        }
        finally
        {
            await CleanUpAsync();
        }
    }

    /// <summary>Runs all rounds of a scenario. Another cluster begins each round, so that none is always the first.</summary>
    /// <param name="round">Runs one round on the cluster with this index.</param>
    public async Task InterleaveAsync(string scenario, Func<int, Task> round)
    {
        for (int number = 0; number < rounds; number++)
        {
            for (int turn = 0; turn < clusters.Count; turn++)
            {
                int index = (number + turn) % clusters.Count;
                progress.Show($"{scenario} on {clusters[index].Name}, round {number + 1} of {rounds}");
                await round(index);
                progress.Advance();
            }
        }
    }

    /// <summary>Writes nothing until all clusters are cleaned up, because writing fails after the terminal has closed.</summary>
    private async Task CleanUpAsync()
    {
        (bool IsClean, string? Report)[] results = await Task.WhenAll(clusters.Select(cluster => cluster.CleanUpAsync()));
        IsCleanedUp = results.All(result => result.IsClean);
        progress.Clear();
        foreach ((bool isClean, string? report) in results)
        {
            if (!isClean) Warning.Say(report!);
            else if (report is not null) Console.Error.WriteLine($"tenure: {report}");
        }
    }
}
