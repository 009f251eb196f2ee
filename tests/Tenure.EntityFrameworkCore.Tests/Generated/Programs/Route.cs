namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// A way from a dependency to a context. Each type is resolved from the provider or scope factory in the one before it.
/// </summary>
internal sealed record Route(IReadOnlyList<Type> Types)
{
    public static string NameOf(Type type) =>
        type.IsGenericType ? $"{type.Name[..^2]}<{NameOf(type.GenericTypeArguments[0])}>" : type.Name;

    public override string ToString() => string.Join(" -> ", Types.Select(NameOf));

    /// <summary>Follows the route from an instance of its first type, and disposes of all that it creates.</summary>
    public Task UseAsync(object dependency, Place place, Func<Ledger, Task> use) => FollowAsync(dependency, 1, place, use);

    private async Task FollowAsync(object service, int next, Place place, Func<Ledger, Task> use)
    {
        while (service is IWrapper wrapper) service = wrapper.Inner;
        if (service is Ledger injected)
        {
            await use(injected);
        }
        else if (service is IDbContextFactory<Ledger> factory)
        {
            await using Ledger created = await factory.CreateDbContextAsync();
            await use(created);
        }
        else if (Innermost(Types[next - 1]) == typeof(IServiceProvider))
        {
            await FollowAsync(((IServiceProvider)service).GetRequiredService(Types[next]), next + 1, place, use);
        }
        else
        {
            await using AsyncServiceScope scope = ((IServiceScopeFactory)service).CreateAsyncScope();
            scope.ServiceProvider.GetRequiredService<Tenant>().Place = place;
            await FollowAsync(scope.ServiceProvider.GetRequiredService(Types[next]), next + 1, place, use);
        }
    }

    public static Type Innermost(Type type) => type.IsAssignableTo(typeof(IWrapper)) ? Innermost(type.GenericTypeArguments[0]) : type;
}
