using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Dashboard.Tests.Application;

internal static class Shop
{
    /// <summary>Adds an application without a database, by default in memory. Its ticks fail with their first attempt.</summary>
    public static TenureBuilder AddShop(this IServiceCollection services, Action<LeaderElectionBuilder>? useBackend = null) =>
        services.AddTenure("shop")
            .WithoutDatabase(useBackend ?? (election => election.UseInMemory()))
            .Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 1));
}
