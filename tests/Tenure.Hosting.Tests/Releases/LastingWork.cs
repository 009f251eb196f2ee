using System.Collections.Concurrent;

namespace Tenure.Hosting.Tests;

/// <summary>Knows on which replica each leader's and each tenant's work runs, and notices a second one.</summary>
internal sealed class LastingWork
{
    private readonly ConcurrentDictionary<string, string> _owners = [];
    private readonly ConcurrentQueue<string> _overlaps = [];

    /// <summary>Returns what a replica calls with the name of its work. It runs until its token is cancelled.</summary>
    public Func<string, CancellationToken, Task> On(string replica) => async (work, lost) =>
    {
        if (!_owners.TryAdd(work, replica)) _overlaps.Enqueue($"{work} has started on {replica} while it ran");
        await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _owners.TryRemove(work, out _);
    };

    /// <summary>Returns when these works run on replicas whose names have this prefix. Fails if any work has overlapped.</summary>
    public Task RunsOnAsync(string prefix, string[] works) => Eventually.IsTrueAsync($"all lasting work runs on '{prefix}'", () =>
    {
        _overlaps.ShouldBeEmpty();
        return works.All(work => _owners.GetValueOrDefault(work, "").StartsWith(prefix, StringComparison.Ordinal));
    });
}
