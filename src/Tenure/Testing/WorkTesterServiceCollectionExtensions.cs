using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Prepares an application's services for unit tests of its jobs and works.</summary>
public static class WorkTesterServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="WorkTester"/>, and moves all elections to memory. A host with these services still takes its startup
    /// steps, but runs no job or work by itself. Call it before or after the application's own registrations.
    /// </summary>
    public static IServiceCollection AddWorkTester(this IServiceCollection services) =>
        services.UseInMemoryElections().AddSingleton(new ManualRuns()).AddSingleton(provider => new WorkTester(provider));
}
