using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Creates the object of a work that the user has named by its type.</summary>
internal static class WorkActivator
{
    /// <summary>Returns why a work could never run, or null.</summary>
    public static string? Check<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(HostedElection hosted) =>
        MissingService<T>(hosted.Services);

    /// <summary>Returns the container's object of the type. If the container has none, creates one, which the scope then owns.</summary>
    /// <param name="services">The provider of a work or a source.</param>
    public static T Get<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(IServiceProvider services)
        where T : class
    {
        IOwningScope scope = services.GetRequiredService<IOwningScope>();
        T work = scope.GetService<T>() ?? (T)Create(scope, typeof(T), provider => ActivatorUtilities.CreateInstance<T>(provider));
        (scope as WorkScope)?.Run?.ThrowIfGivenUp();
        return work;
    }

    /// <summary>Calls a factory within the time limit. The scope owns the result, unless that is one of the host's singletons.</summary>
    public static object Create(IOwningScope scope, Type type, Func<IServiceProvider, object> factory)
    {
        using ITimer? limit = (scope as WorkScope)?.Run?.LimitCreation(type);
        object created = factory(scope.ServiceProvider);
        bool isShared = created is IHostedService && (scope as WorkScope)?.Services.Graph.FindSingletons(created).Any() == true;
        if (created is IAsyncDisposable or IDisposable && !isShared) scope.Own(created);
        return created;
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
            return $"{typeof(T).DisplayName()} has no public constructor and is not registered. Add it to the services.";
        return missing.Contains(null)
            ? null
            : $"{typeof(T).DisplayName()} needs a {missing[0]!.ParameterType.DisplayName()} for its parameter '{missing[0]!.Name}', "
                + "which is not registered. Add it to the services.";

        bool IsMissing(ParameterInfo parameter) =>
            !parameter.HasDefaultValue && (parameter.GetCustomAttribute<FromKeyedServicesAttribute>() is { Key: { } key }
                ? known is IServiceProviderIsKeyedService keyed && !keyed.IsKeyedService(parameter.ParameterType, key)
                : !known.IsService(parameter.ParameterType));
    }
}
