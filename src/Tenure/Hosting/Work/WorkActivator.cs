using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Creates the object of a work that the user has named by its type.</summary>
internal static class WorkActivator
{
    /// <summary>Logs what is not fenced about a work. Returns why it could never run, or null.</summary>
    public static string? Check<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(HostedElection hosted)
    {
        hosted.WorkServices.CheckWork(typeof(T));
        return MissingService<T>(hosted.Services);
    }

    /// <summary>Returns the container's object of the type. If the container has none, creates one, which the scope then owns.</summary>
    /// <param name="services">The <see cref="IOwningScope"/> of a work or a source.</param>
    /// <param name="create">Creates the object; by default its constructor does.</param>
    public static T Get<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceProvider services, Func<IServiceProvider, object>? create = null)
        where T : class
    {
        WorkRun? run = (services as WorkScope)?.Run;
        T? work = services.GetService<T>();
        if (work is null)
        {
            using ITimer? limit = run?.LimitCreation(typeof(T));
            work = (T?)create?.Invoke(services) ?? ActivatorUtilities.CreateInstance<T>(services);
            if (work is IAsyncDisposable or IDisposable) ((IOwningScope)services).Own(work);
        }

        run?.ThrowIfGivenUp();
        return work;
    }

    /// <summary>
    /// Returns why the container cannot create the type, or null. It creates nothing: a constructor may expect that its
    /// process leads. Otherwise a missing registration would show only when this replica wins, perhaps weeks later.
    /// </summary>
    public static string? MissingService<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceProvider services)
    {
        if (services.GetService<IServiceProviderIsService>() is not { } known || known.IsService(typeof(T))) return null;
        ParameterInfo?[] missing =
            [.. typeof(T).GetConstructors().Select(constructor => constructor.GetParameters().FirstOrDefault(IsMissing))];
        if (missing.Length == 0 || typeof(T).IsAbstract)
            return $"{typeof(T).Name} has no public constructor and is not registered. Add it to the services.";
        return missing.Contains(null)
            ? null
            : $"{typeof(T).Name} needs a {missing[0]!.ParameterType} for its parameter '{missing[0]!.Name}', which is "
                + "not registered. Add it to the services.";

        bool IsMissing(ParameterInfo parameter) =>
            !parameter.HasDefaultValue && (parameter.GetCustomAttribute<FromKeyedServicesAttribute>() is { Key: { } key }
                ? known is IServiceProviderIsKeyedService keyed && !keyed.IsKeyedService(parameter.ParameterType, key)
                : !known.IsService(parameter.ParameterType));
    }
}
