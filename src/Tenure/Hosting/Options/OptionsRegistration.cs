using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

/// <summary>Adds options to a host, under the name of their election.</summary>
internal static class OptionsRegistration
{
    /// <summary>Uses the service that these options describe for the election.</summary>
    public static LeaderElectionBuilder Use<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        this LeaderElectionBuilder builder, Action<TOptions> configure)
        where TOptions : class, IServiceOptions
    {
        return builder.Use(configure, (_, context, service) => service.Connect(context));
    }

    /// <inheritdoc cref="Use{TOptions}(LeaderElectionBuilder, Action{TOptions})"/>
    /// <param name="builder">The election.</param>
    /// <param name="configure">Sets the options of the service.</param>
    /// <param name="connect">Connects the candidate to the service. It gets valid options.</param>
    public static LeaderElectionBuilder Use<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        this LeaderElectionBuilder builder,
        Action<TOptions> configure,
        Func<IServiceProvider, ElectionContext, TOptions, IElectionBackend> connect)
        where TOptions : class, IServiceOptions
    {
        string name = builder.Name;
        ArgumentNullException.ThrowIfNull(configure);
        builder.Services.AddOptions<TOptions>(name).Configure(configure);
        builder.Services.TryAddSingleton<SharedOptionsFactory<TOptions>>();
        // Reading the options validates them. A test that has moved the elections to memory may not have the settings.
        builder.Services.AddOptions<LeaderElectionBuilder.StartupCheck>(name).ValidateOnStart().Configure<IServiceProvider>((_, provider) =>
        {
            if (provider.GetService<InMemoryOverride>() is null) provider.GetRequiredService<IOptionsMonitor<TOptions>>().Get(name);
        });
        builder.Services.AddSingleton<IValidateOptions<TOptions>>(provider => new ServiceOptionsValidator<TOptions>(
            name, builder.IsGroup, provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>()));
        return builder.UseBuiltInBackend((provider, context) =>
        {
            TOptions service = provider.GetRequiredService<IOptionsMonitor<TOptions>>().Get(name);
            (service as IRotatingCredentials<TOptions>)?.Follow(Latest<TOptions>(provider, name));
            return connect(provider, context, service);
        });
    }

    /// <summary>
    /// Reads a service's options from a configuration. The host does not start if a key is unknown or a value is not
    /// valid.
    /// </summary>
    public static Action<TOptions> Read<TOptions>(this LeaderElectionBuilder builder, IConfiguration configuration)
        where TOptions : class, IServiceOptions
    {
        ArgumentNullException.ThrowIfNull(configuration);
        string name = builder.Name;
        return options => SettingsReader.Apply(name, configuration, options);
    }

    /// <summary>Returns a function that evaluates the service's options anew, for credentials that change.</summary>
    private static Func<TOptions> Latest<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        IServiceProvider provider, string name)
        where TOptions : class, IServiceOptions =>
        new LatestOptions<TOptions>(
            name,
            provider.GetRequiredService<SharedOptionsFactory<TOptions>>().Factory,
            provider.GetRequiredService<IOptionsMonitor<TOptions>>().Get(name)).Get;
}
