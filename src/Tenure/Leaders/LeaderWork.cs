using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>One call of <c>RunWhileLeader</c>. The container has these under the name of their election.</summary>
/// <param name="RunAsync">Runs the work for one leadership, with the services of its own scope.</param>
/// <param name="Problem">Returns why the work could never run in a host with these services, or null.</param>
/// <param name="Drains">Whether the work may go on for the drain timeout after its token was cancelled for a resignation.</param>
internal sealed record LeaderWork(
    Func<IServiceProvider, Leadership, CancellationToken, Task> RunAsync,
    Func<IServiceProvider, string?>? Problem = null,
    bool Drains = false)
{
    /// <summary>Uses the container's object of the type. If the container has none, creates one, and disposes of it afterwards.</summary>
    /// <param name="services">The services of the work's scope.</param>
    /// <param name="use">Runs the work.</param>
    /// <param name="create">Creates the object; by default its constructor does.</param>
    public static Task UseAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceProvider services, Func<T, Task> use, Func<IServiceProvider, object>? create = null)
        where T : class
    {
        T? registered = services.GetService<T>();
        T? own = registered is not null ? null : (T?)create?.Invoke(services) ?? ActivatorUtilities.CreateInstance<T>(services);
        // A member of a group has thousands of works, and most need no state machine for their disposal.
        return own is IAsyncDisposable or IDisposable ? UseAndDisposeAsync(own, use) : use(registered ?? own!);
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
