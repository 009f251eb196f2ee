using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>A fence that the container has for one scope. The host raises it for the election or the job with that name.</summary>
internal sealed record HostFence(IFence Fence, Func<string> ReadScope)
{
    public static IFence Create(Func<IServiceProvider, IFence> create, IServiceProvider host, string election) =>
        create(host) ?? throw new InvalidOperationException($"Election '{election}': the function given to WithFence returned null.");

    public static TFence Resolve<TFence>(IServiceProvider host, string election) =>
        host.GetService<TFence>() ?? throw new InvalidOperationException(
            $"Election '{election}': WithFence found no {typeof(TFence).DisplayName()} in the container. "
            + "Register the fence with AddSingleton, or pass a function that returns it.");
}
