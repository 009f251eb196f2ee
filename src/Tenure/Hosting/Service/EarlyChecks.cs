using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Checks that precede the start of any service, and so any startup step. They follow the framework's <c>ValidateOnStart</c>, because
/// Tenure's options may read the application's, and those with an asynchronous validator cannot be read before that.
/// </summary>
internal sealed class EarlyChecks(IServiceProvider host) : IAsyncStartupValidator
{
    private Action? _checks;
    private OptionsValidationException? _ofApplication;

    /// <summary>An exception of the check fails the host's startup.</summary>
    public static void AddTo(IServiceCollection services, Action<IServiceProvider> check)
    {
        if (!services.Any(service => service.ServiceType == typeof(EarlyChecks)))
        {
            // The first ValidateOnStart gives the framework's validator its place, whatever the application registers later.
            services.AddOptions<NoOptions>().ValidateOnStart();
            services.AddSingleton<EarlyChecks>()
                .AddSingleton<IAsyncStartupValidator>(provider => provider.GetRequiredService<EarlyChecks>());
        }

        services.AddSingleton(new Check(check));
    }

    /// <summary>For a part that is configured after the container is built.</summary>
    public void Add(Action check) => _checks += check;

    public Task ValidateAsync(CancellationToken cancellationToken)
    {
        List<Exception> broken = [];
        if (!DocumentTool.IsRunning) Run(() => _checks?.Invoke());
        foreach (Check check in host.GetServices<Check>()) Run(() => check.Run(host));
        return broken is [] ? Task.CompletedTask : Task.FromException(broken is [var only] ? only : new AggregateException(broken));

        void Run(Action check)
        {
            try
            {
                check();
            }
            catch (BrokenOptionsException exception)
            {
                if (!broken.Exists(earlier => earlier.Message == exception.Message)) broken.Add(exception);
            }
            catch (OptionsValidationException exception)
            {
                _ofApplication ??= exception;
            }
        }
    }

    /// <summary>
    /// The host creates its services only if no validator has failed. An earlier report would add a wrong cause to the right one:
    /// options that have failed an asynchronous validator then claim that they were read too early.
    /// </summary>
    public void ThrowIfApplicationRefusesOptions()
    {
        if (_ofApplication is not null) throw _ofApplication;
    }

    private sealed record Check(Action<IServiceProvider> Run);

    private sealed class NoOptions;
}
