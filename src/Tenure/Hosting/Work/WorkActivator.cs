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

    /// <summary>Uses the container's object of the type. If the container has none, creates one, and disposes of it afterwards.</summary>
    /// <param name="services">The services of the work's scope.</param>
    /// <param name="use">Runs the work.</param>
    /// <param name="create">Creates the object; by default its constructor does.</param>
    public static Task UseAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceProvider services, Func<T, Task> use, Func<IServiceProvider, object>? create = null)
        where T : class
    {
        T? registered = services.GetService<T>();
        if (registered is not null) return use(registered);
        T own = (T?)create?.Invoke(services) ?? ActivatorUtilities.CreateInstance<T>(services);
        // A member of a group has thousands of works, and most need no state machine for their disposal.
        return own is IAsyncDisposable or IDisposable ? UseAndDisposeAsync(own, use) : use(own);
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

    private static async Task UseAndDisposeAsync<T>(T own, Func<T, Task> use)
    {
        try
        {
            await use(own);
        }
        finally
        {
            if (own is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync();
            else (own as IDisposable)?.Dispose();
        }
    }
}
