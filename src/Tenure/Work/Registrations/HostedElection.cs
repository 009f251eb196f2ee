using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>A <see cref="Tenure.Registration"/> in one container: its candidate, its fences, and the services of its works.</summary>
internal sealed class HostedElection(Registration registration, IServiceProvider services) : IWorkSite
{
    private readonly Lock _gate = new();
    private readonly List<IFence?> _fences = [];

    public Registration Registration => registration;

    public string Name => registration.Name;

    /// <summary>The host's root services.</summary>
    public IServiceProvider Services => services;

    public LeaderElection Election => field ??= services.Election(Name);

    /// <summary>Ticks follow the container's clock, so that a test can let a week pass without ending a lease.</summary>
    public TimeProvider Clock => Election.Clock.Checked(
        services.GetService<TimeProvider>() is { } own && own != TimeProvider.System ? own : Election.Runtime.Time);

    /// <summary>The host's logger. A candidate that the application has registered may have another one, or none.</summary>
    public ILogger Logger { get; } = services.GetRequiredService<ILogger<LeaderElection>>();

    /// <summary>The token of the only leadership that the host may have; null before that, and if it may have more.</summary>
    public long? OnlyToken { get; set; }

    /// <summary>Creates the scopes of the works.</summary>
    public WorkServices WorkServices { get; } = new(registration, services);

    /// <summary>The fences of the application's database and of <c>WithFence</c>. Each is created once, when it is first needed.</summary>
    public IReadOnlyList<IFence> RegisteredFences
    {
        get
        {
            lock (_gate)
            {
                if (_fences is []) _fences.Add(registration.Application?.CreateFence(services, Name));
                while (_fences.Count <= registration.Fences.Count) _fences.Add(registration.Fences[_fences.Count - 1](services));
                return field ??= [.. _fences.OfType<IFence>()];
            }
        }
    }

    /// <summary>The fences to raise before a work starts: also each <see cref="HostFence"/> that names this election.</summary>
    public IReadOnlyList<IFence> Fences => field ??= [.. RegisteredFences.Union(FindHostFences([Name])[Name])];

    /// <summary>The fences that only one of the workload's elections has, by its name.</summary>
    public ILookup<string, IFence> FurtherFences => field ??= FindHostFences(registration.Workload?.NamedElections ?? []);

    IWorkScopeFactory IWorkSite.Scopes => WorkServices;

    /// <summary>Returns null if the host has no such election.</summary>
    public static HostedElection? Find(IServiceProvider services, string name) => services.GetKeyedService<HostedElection>(name);

    public IReadOnlyList<IFence> FencesOf(string election) =>
        FurtherFences.Contains(election) ? [.. Fences.Union(FurtherFences[election])] : Fences;

    /// <summary>Returns the container's service with this election's name as its key.</summary>
    public TService GetService<TService>()
        where TService : notnull => services.GetRequiredKeyedService<TService>(Name);

    /// <summary>Creates a service that opens a record. Returns why the backend cannot offer that, or null.</summary>
    /// <param name="feature">The subject of the message.</param>
    public string? CheckRecords<TService>(string feature)
        where TService : notnull
    {
        try
        {
            GetService<TService>();
            return null;
        }
        catch (NotSupportedException exception)
        {
            return $"{feature} needs a backend with records. {exception.Message}";
        }
    }

    private ILookup<string, IFence> FindHostFences(IEnumerable<string> elections) => services.GetServices<HostFence>()
        .Select(added => (Scope: added.ReadScope(), added.Fence))
        .Where(added => elections.Contains(added.Scope))
        .ToLookup(added => added.Scope, added => added.Fence);
}
