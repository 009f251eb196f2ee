using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Opens the fenced directory before any service of the host can campaign. If the directory has no fence, or
/// one that would refuse every leader of this host, the host fails at its start, and not only when a leader writes.
/// </summary>
internal sealed class FencedDirectoryCheck : IHostedService
{
    /// <param name="directory">The directory, which has a fence.</param>
    /// <param name="elections">The names of the host's elections. A host without one writes for leaders elsewhere.</param>
    public FencedDirectoryCheck(FencedDirectory directory, string[] elections)
    {
        if (elections.Length > 0) ThrowIfForOthers(directory, elections);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static void ThrowIfForOthers(FencedDirectory directory, string[] elections)
    {
        FenceStatus fence = directory.Peek();
        if (elections.Contains(fence.Scope)) return;

        string advice = fence.Highest is null
            ? $"Change the fence: {FenceStorage.ProvisionCommand(directory.Path, elections is [var only] ? only : null)}"
            : "The fence has accepted tokens, so it cannot change: use another directory.";
        throw new UnfitFenceException(
            FenceProblem.WrongScope,
            $"'{directory.Path}' has a fence for the election '{fence.Scope}', but this host has "
            + $"'{string.Join("', '", elections.Take(20))}'. {advice}");
    }
}
