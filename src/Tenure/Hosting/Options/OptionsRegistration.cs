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
    /// <summary>Adds options that the host validates when it starts.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="configure">Sets the options.</param>
    /// <param name="problemsInHost">
    /// Checks the rules that depend on more than these options. It gets a name, because one validator serves all names
    /// of the class, also those under which the application keeps options for its own use.
    /// </param>
    public static void AddOptions<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        this LeaderElectionBuilder builder,
        Action<TOptions>? configure,
        Func<IServiceProvider, string, IEnumerable<string>>? problemsInHost = null)
        where TOptions : class, IOptionTable
    {
        var validator = ServiceDescriptor.Singleton<IValidateOptions<TOptions>, OptionsValidator<TOptions>>(provider =>
            CreateValidator<TOptions>(provider, election: null, (name, _) => problemsInHost?.Invoke(provider, name) ?? []));
        builder.Services.TryAddEnumerable(validator);
        OptionsBuilder<TOptions> named = builder.Services.AddIndexedOptions<TOptions>(builder.Name);
        if (configure is not null) named.Configure(configure);
        EarlyChecks.AddTo(builder.Services, provider => provider.OptionsOf<TOptions>(named.Name));
    }

    /// <summary>The framework's <c>AddOptions</c>, for a class of options that may have thousands of names.</summary>
    public static OptionsBuilder<TOptions> AddIndexedOptions<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        this IServiceCollection services, string name)
        where TOptions : class
    {
        services.TryAddSingleton(provider => new ApplicationOptionsFactories(services, provider));
        services.TryAddSingleton(provider => new BoundDurations(provider));
        // By its type, because the container reports a circular dependency only among constructors. Otherwise it hangs.
        services.TryAddSingleton<IOptionsFactory<TOptions>, IndexedOptionsFactory<TOptions>>();
        return services.AddOptions<TOptions>(name);
    }

    /// <summary>Uses the service that these options describe for the election.</summary>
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
        builder.Services.AddSingleton<IValidateOptions<TOptions>>(provider => CreateValidator<TOptions>(
            provider,
            name,
            (_, service) => ProblemsOfElection(provider, name, service)
                .Concat(builder.Registration.HasManyElections || builder.Registration.HasSiblings ? service.ProblemsIfShared() : [])));
        builder.Services.AddIndexedOptions<TOptions>(name).Configure(configure);
        // Reading the options validates them. A test that has moved the elections to memory may not have the settings.
        EarlyChecks.AddTo(builder.Services, provider =>
        {
            if (provider.GetService<BackendOverride>() is null) provider.OptionsOf<TOptions>(name);
        });
        // A reloaded configuration must not move the siblings of a running candidate to another service.
        return builder.UseBuiltInBackend(
            (provider, context) => connect(provider, context, context.Family.Share(() => Evaluate(provider))),
            provider => provider.OptionsOf<TOptions>(name).DefaultLease);

        TOptions Evaluate(IServiceProvider provider)
        {
            TOptions service = provider.OptionsOf<TOptions>(name);
            (service as IRotatingCredentials<TOptions>)?.Follow(Latest<TOptions>(provider, name));
            return service;
        }
    }

    /// <summary>
    /// Reads options from a configuration. The host does not start if a key is unknown or a value is not valid.
    /// </summary>
    public static Action<TOptions> Read<TOptions>(this LeaderElectionBuilder builder, IConfiguration configuration)
        where TOptions : class, IOptionTable
    {
        ArgumentNullException.ThrowIfNull(configuration);
        string name = builder.Name;
        return options => SettingsReader.Apply(name, configuration, options);
    }

    private static OptionsValidator<TOptions> CreateValidator<TOptions>(
        IServiceProvider provider, string? election, Func<string, TOptions, IEnumerable<string>> problemsInHost)
        where TOptions : class, IOptionTable =>
        new(election, (name, options) =>
        {
            provider.GetRequiredService<BoundDurations>().Check(options);
            BrokenOptionsException.ThrowIfAny(name, options, options.Problems().Concat(problemsInHost(name, options)));
        });

    private static IEnumerable<string> ProblemsOfElection(IServiceProvider provider, string name, IServiceOptions service)
    {
        try
        {
            LeaderElectionOptions candidate = provider.OptionsOf<LeaderElectionOptions>(name).On(service);
            return service.ProblemsOf(PreferenceElection.LongestName(name, candidate), candidate);
        }
        catch (OptionsValidationException)
        {
            // The candidate's own options are invalid, and their validator reports that.
            return [];
        }
    }

    /// <summary>Returns a function that evaluates the service's options anew, for credentials that change.</summary>
    private static Func<TOptions> Latest<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
        IServiceProvider provider, string name)
        where TOptions : class, IServiceOptions =>
        new LatestOptions<TOptions>(
            name,
            provider.GetRequiredService<IOptionsFactory<TOptions>>(),
            provider.OptionsOf<TOptions>(name)).Get;
}
