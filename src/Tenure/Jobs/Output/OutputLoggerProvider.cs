using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Tenure.Jobs;

/// <summary>Passes each log line to the output of the run that writes it.</summary>
/// <remarks>
/// It is added to the factory when a run first needs it. So it costs other hosts nothing, and <c>ClearProviders</c> cannot remove it.
/// </remarks>
[ProviderAlias("TenureOutput")]
internal sealed class OutputLoggerProvider : ILoggerProvider
{
    private static readonly ConditionalWeakTable<ILoggerFactory, Lazy<OutputLoggerProvider>> OfFactories = [];

    private volatile bool _isUsed;

    /// <summary>False if the factory may ignore its providers, as Serilog's does by default.</summary>
    public bool IsUsed => _isUsed;

    public static OutputLoggerProvider AddTo(ILoggerFactory loggers) => OfFactories.GetOrAdd(loggers, _ => new(() => Add(loggers))).Value;

    public ILogger CreateLogger(string categoryName)
    {
        _isUsed = true;
        return new Logger(categoryName);
    }

    public void Dispose()
    {
    }

    private static OutputLoggerProvider Add(ILoggerFactory loggers)
    {
        OutputLoggerProvider provider = new();
        try
        {
            loggers.AddProvider(provider);
        }
        catch (Exception)
        {
            // The output then says that no line reaches it.
        }

        return provider;
    }

    private sealed class Logger(string category) : ILogger
    {
        /// <summary>The library's background log can have inherited the context of a run, but writes the lines of all jobs.</summary>
        private static OutputBuffer? Output =>
        BackgroundLogger.Happened is null && RunContext.Shown?.Effect is TickAttempt attempt ? attempt.Run.Output : null;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Trace and <= LogLevel.Critical && Output is not null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel)) return;
            string message;
            try
            {
                message = OutputText.Start(formatter(state, exception));
                if (exception is not null) message += $" {Describe(exception)}";
                if (exception?.InnerException is { } inner) message += $" ---> {Describe(inner.GetBaseException())}";
            }
            catch (Exception failure)
            {
                // The logger would pass this on to the run.
                message = $"The message could not be formatted: {failure.GetType().DisplayName()}";
            }

            Output?.Add(logLevel, category, message);
        }

        private static string Describe(Exception exception) =>
            $"{exception.GetType().DisplayName()}: {OutputText.Start(exception.Message)}";
    }
}
