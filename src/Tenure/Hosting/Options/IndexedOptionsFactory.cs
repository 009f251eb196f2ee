using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

/// <summary>
/// Creates named options with only the steps that can apply to their name, in the order of their registration. By itself
/// the framework's factory calls the steps of all names for each name, so a host's start would take quadratic time.
/// </summary>
internal sealed class IndexedOptionsFactory<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] TOptions>(
    IEnumerable<IConfigureOptions<TOptions>> configure,
    IEnumerable<IPostConfigureOptions<TOptions>> postConfigure,
    IEnumerable<IValidateOptions<TOptions>> validate,
    ApplicationOptionsFactories application,
    IServiceProvider host) : IOptionsFactory<TOptions>
    where TOptions : class
{
    private readonly Steps<IConfigureOptions<TOptions>> _configure = new(configure);
    private readonly Steps<IPostConfigureOptions<TOptions>> _postConfigure = new(postConfigure);
    private readonly Steps<IValidateOptions<TOptions>> _validate =
        new(validate.Select(step => step is IAsyncValidateOptions<TOptions> waiting ? new BlockingValidator(waiting, host) : step));

    private readonly IOptionsFactory<TOptions>? _ofApplication = application.Create<TOptions>();

    public TOptions Create(string name) => _ofApplication?.Create(name)
        ?? new OptionsFactory<TOptions>(_configure.For(name), _postConfigure.For(name), _validate.For(name)).Create(name);

    /// <summary>The only name to which a step applies, or null if it may apply to any.</summary>
    private static string? NameOf(object step) => step switch
    {
        OptionsValidator<TOptions> validator => validator.Election,
        // An application's subclass of one of the following may ignore its name.
        _ when step.GetType().BaseType != typeof(object) => null,
        ConfigureNamedOptions<TOptions> named => named.Name,
        ConfigureNamedOptions<TOptions, IServiceProvider> named => named.Name,
        PostConfigureOptions<TOptions> named => named.Name,
        PostConfigureOptions<TOptions, IServiceProvider> named => named.Name,
        _ => null,
    };

    /// <summary>The framework awaits a validator only in its own factory, and only once. Credentials are evaluated again later.</summary>
    private sealed class BlockingValidator(IAsyncValidateOptions<TOptions> validator, IServiceProvider host) : IValidateOptions<TOptions>
    {
        public ValidateOptionsResult Validate(string? name, TOptions options)
        {
            CancellationToken stopping = host.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
            return Task.Run(() => validator.ValidateAsync(name, options, stopping), stopping).GetAwaiter().GetResult();
        }
    }

    private sealed class Steps<TStep>(IEnumerable<TStep> steps)
        where TStep : class
    {
        private readonly ILookup<string?, (int Index, TStep Item)> _byName = steps.Index().ToLookup(step => NameOf(step.Item));

        public TStep[] For(string name) =>
            [.. _byName[name].UnionBy(_byName[null], step => step.Index)
                .OrderBy(step => step.Index).Select(step => step.Item)];
    }
}
