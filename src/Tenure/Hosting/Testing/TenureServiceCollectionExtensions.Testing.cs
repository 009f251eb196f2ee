using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

// Prepares an application's services for unit tests of its jobs and works.
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="WorkTester"/>, and moves all elections to memory. A host with these services still takes its startup
    /// steps, but runs no job or work by itself. Call it before or after the application's own registrations.
    /// </summary>
    public static IServiceCollection AddWorkTester(this IServiceCollection services) =>
        services.UseInMemoryElections().AddSingleton(new ManualRuns()).AddSingleton(provider => new WorkTester(provider));
}
