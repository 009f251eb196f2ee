using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

/// <summary>An application may have its own factory for all options, for example to decrypt secrets.</summary>
internal sealed class ApplicationOptionsFactories(IServiceCollection services, IServiceProvider provider)
{
    /// <summary>Returns null if the application uses the framework's factory.</summary>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = ServiceGraph.AsTheContainer)]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = ServiceGraph.AsTheContainer)]
    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = ServiceGraph.AsTheContainer)]
    public IOptionsFactory<TOptions>? Create<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>()
        where TOptions : class
    {
        Type? general = services
            .LastOrDefault(service => !service.IsKeyedService && service.ServiceType == typeof(IOptionsFactory<>))
            ?.ImplementationType;
        if (general is null || general == typeof(OptionsFactory<>)) return null;
        Type closed = general.MakeGenericType(typeof(TOptions));
        return (IOptionsFactory<TOptions>)ActivatorUtilities.CreateInstance(provider, closed);
    }
}
