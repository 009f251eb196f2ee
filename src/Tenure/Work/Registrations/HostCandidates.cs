using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

/// <summary>Finds the candidates of a container.</summary>
internal static class HostCandidates
{
    /// <summary>The application may have replaced the container's <see cref="ILeaderElection"/>, or decorated it.</summary>
    public static LeaderElection Election(this IServiceProvider services, string name) =>
        services.GetKeyedService<ILeaderElection>(name) as LeaderElection
        ?? services.GetKeyedService<OwnedCandidate>(name)?.Election
        ?? throw new InvalidOperationException($"This host has no election '{name}'. Add it with AddLeaderElection, or correct the name.");

    /// <summary>Also lists the elections that the application has added to the container by itself.</summary>
    public static string[] ElectionNames(this IServiceCollection services) =>
        [.. services.Where(service => service.ServiceType == typeof(ILeaderElection)).Select(each => each.ServiceKey).OfType<string>()];

    /// <summary>
    /// Whether the host runs in Development, and not in a test. Test hosts often have the environment Development too, but must behave as
    /// production does.
    /// </summary>
    public static bool IsDevelopment(this IServiceProvider services) =>
        services.GetService<IHostEnvironment>()?.IsDevelopment() == true && services.GetService<BackendOverride>() is null;

    /// <summary>Returns an election's options.</summary>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static TOptions OptionsOf<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        this IServiceProvider provider, string election) =>
        provider.GetRequiredService<IOptionsMonitor<TOptions>>().Get(election);

    /// <param name="runtime">By default, the one that all elections of the host share.</param>
    public static ElectionContext ContextOf(this IServiceProvider services, string name, ElectionRuntime? runtime = null)
    {
        LeaderElectionOptions options = services.OptionsOf<LeaderElectionOptions>(name);
        // The options are evaluated when the host is built, which is before the application can add URLs to its server.
        options.Address ??= Registration.Find(services, name)?.FindAddress?.Invoke(services);
        if (services.GetService<BackendOverride>() is null)
            options.DefaultLease ??= Registration.Find(services, name)?.FindDefaultLease?.Invoke(services);
        options.IsInDevelopment = services.IsDevelopment();
        options.Seen ??= new(waits: !options.IsInDevelopment);
        runtime ??= services.GetRequiredService<ElectionRuntime>();
        return new ElectionContext(name, options, runtime, services.GetRequiredService<ILogger<LeaderElection>>());
    }
}

/// <summary>
/// The candidate that <c>AddLeaderElection</c> creates. As a service of its own, it is disposed of before the services that its
/// backend uses.
/// </summary>
internal sealed record OwnedCandidate(LeaderElection Election) : IDisposable
{
    public void Dispose() => Election.Dispose();
}
