using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// Adds a trace source to OpenTelemetry, if the application has it. .NET has no API of its own for that, as it has for
/// meters. The two public methods are called by reflection, so that no application gets OpenTelemetry, or another version
/// of it, from this package.
/// </summary>
internal static class OpenTelemetrySources
{
    public static void Add(IServiceCollection services, string source)
    {
        Type? extensions = Type.GetType(
            "OpenTelemetry.Trace.OpenTelemetryDependencyInjectionTracingServiceCollectionExtensions, "
            + "OpenTelemetry.Api.ProviderBuilderExtensions");
        // Of its two overloads, each accepts only its own kind of delegate.
        Action<object> configure = builder => Type.GetType("OpenTelemetry.Trace.TracerProviderBuilder, OpenTelemetry.Api")!
            .GetMethod("AddSource")!.Invoke(builder, [new[] { source }]);
        extensions?.GetMethods()
            .Single(method => method.Name == "ConfigureOpenTelemetryTracerProvider"
                && method.GetParameters()[^1].ParameterType.IsInstanceOfType(configure))
            .Invoke(null, [services, configure]);
    }
}
