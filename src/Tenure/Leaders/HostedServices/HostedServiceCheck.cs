using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Finds at a host's startup whether something other than its election would start a hosted service.</summary>
internal sealed class HostedServiceCheck(HostedElection hosted, HostedServiceSource source)
{
    private readonly ServiceNode _registered = hosted.WorkServices.Graph.Find(source.Type, key: null);
    private readonly HashSet<Type> _suspects = [];

    private string Name => source.Type.DisplayName();

    /// <summary>Returns why the host must not start, or null. What is only likely to be wrong is logged.</summary>
    public string? FindProblem(Func<HostedElection, string?> checkConstructor)
    {
        if (IsQuartz(source.Type))
        {
            return $"{Name} shuts its scheduler down for good, so either turn its jobs into AddJob, or call the scheduler's "
                + "Start and Standby in leader work as in docs/library/hosted-services.md.";
        }

        if ((FindInHost() ?? FindInOtherWorks()) is { } problem) return problem;

        // A wrapper may create its service only when it starts.
        hosted.Services.GetRequiredService<StartupGate>().AddCheck(() =>
        {
            if (FindInHost() is { } late)
                throw new BrokenOptionsException(hosted.Name, typeof(LeaderElectionOptions), [$"Election '{hosted.Name}': {late}"]);
        });
        string? constructorProblem = checkConstructor(hosted);
        return source.Moved?.ImplementationFactory is null ? constructorProblem : null;
    }

    private static bool IsOfLibrary(IHostedService service) => service.GetType().Assembly == typeof(HostedServiceCheck).Assembly;

    private static bool IsQuartz(Type? type) =>
        type is not null && (type.FullName == "Quartz.QuartzHostedService" || IsQuartz(type.BaseType));

    /// <summary>
    /// Returns why the host itself would start the service, or null. The registration of a factory or a decorator does not name the
    /// class, so this inspects the host's objects.
    /// </summary>
    private string? FindInHost()
    {
        foreach (IHostedService outer in hosted.Services.GetServices<IHostedService>().Where(each => !IsOfLibrary(each)))
        {
            if (IsOfClass(outer))
            {
                return $"{Name} is also added with AddHostedService or as an IHostedService, so every replica would run it. "
                    + "Remove that registration.";
            }

            Type wrapper = outer.GetType();
            InnerService[] inner = [.. InnerService.FindIn(outer).Where(each => IsOfClass(each.Service))];
            if (inner.Any(IsStartedByHolder))
            {
                return $"{Name} is also hosted inside {wrapper.DisplayName()}, so every replica would run it. "
                    + $"Remove the AddHostedService or IHostedService registration of {Name}. To keep the wrapper, "
                    + "register it with AddHostedService and a factory, and give its class to RunWhileLeader instead.";
            }

            bool isSuspect = inner.Length > 0 || wrapper.GenericTypeArguments.Contains(source.Type);
            if (isSuspect && _suspects.Add(wrapper))
                hosted.WorkServices.Logger.ServiceMayBeWrapped(hosted.Name, wrapper.DisplayName(), Name);
        }

        return null;
    }

    private bool IsOfClass(IHostedService service) => service.GetType() == source.Type || service.GetType() == _registered.Implementation;

    /// <summary>
    /// Whether the hosted service that holds this one also starts it. Another hosted service may take a registered one only to call it,
    /// for example to fill its queue.
    /// </summary>
    private bool IsStartedByHolder(InnerService inner)
    {
        bool isRunning = inner.Service is BackgroundService { ExecuteTask: not null } && hosted.Election.Health.LastToken is null;
        bool mayBeInjected = source.Moved is { ImplementationType: null }
            || inner.Service.GetType() != inner.HeldAs
            || hosted.Services.GetService<IServiceProviderIsService>()?.IsService(inner.HeldAs) != false;
        return inner.IsWrapped || isRunning || !mayBeInjected;
    }

    private string? FindInOtherWorks()
    {
        bool isShared = _registered.IsSingleton && !hosted.WorkServices.IsPerLeadership(_registered);
        foreach (Registration election in Registration.AllIn(hosted.Services))
        {
            foreach (HostedServiceSource other in HostedServiceWork.In(election).Where(each => each != source && each.Type == source.Type))
            {
                bool isSameObject = source.PrefersContainer(hosted.WorkServices)
                    || (election.Name != hosted.Name && source.Moved?.ImplementationInstance == other.Moved?.ImplementationInstance);
                if (isShared && isSameObject && !election.PerLeadership.Contains(source.Type))
                {
                    return $"{Name} is a singleton that a second RunWhileLeader in '{election.Name}' runs too, so one would stop it "
                        + "for the other. Remove one of the calls, or do not register it as a singleton.";
                }

                if (source.Moved is null && other.Moved is not null) hosted.Logger.ServiceRunsTwice(hosted.Name, Name, election.Name);
            }
        }

        return null;
    }
}
