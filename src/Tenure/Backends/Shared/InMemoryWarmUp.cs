using Tenure.InMemory;

namespace Tenure;

/// <summary>A <see cref="WarmUp"/> of the code that all backends share.</summary>
internal static class InMemoryWarmUp
{
    public static Task RunAsync()
    {
        InMemoryElection election = new(MachineTime.Instance);
        return WarmUp.RunAsync(context => new InMemoryElectionBackend(election, context.Options));
    }
}
