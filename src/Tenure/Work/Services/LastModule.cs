using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Changes the registrations of all modules, also of those that come after Tenure's.</summary>
internal sealed class LastModule : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    /// <summary>Only this event comes between the last module and the container.</summary>
    private static readonly Lazy<IDisposable> Builds = new(() => DiagnosticListener.AllListeners.Subscribe(new LastModule()));

    /// <summary>Calls the function now, and again when the host is built.</summary>
    public static void Apply(IServiceCollection services, Action<IServiceCollection> change)
    {
        _ = Builds.Value;
        if (!ChangesOf(services).Contains(change)) services.AddSingleton(new Change(change));
        change(services);
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting") value.Subscribe(this, name => name == "HostBuilding");
    }

    public void OnNext(KeyValuePair<string, object?> value) =>
        (value.Value as IHostBuilder)?.ConfigureServices(services => ChangesOf(services).ForEach(change => change(services)));

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static List<Action<IServiceCollection>> ChangesOf(IServiceCollection services) =>
        [.. from service in services where service.ServiceType == typeof(Change) select ((Change)service.ImplementationInstance!).Apply];

    private sealed record Change(Action<IServiceCollection> Apply);
}
