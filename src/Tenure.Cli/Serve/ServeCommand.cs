using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Tenure.Cli.Output;

namespace Tenure.Cli.Serve;

/// <summary>Runs one member of a cluster.</summary>
internal static class ServeCommand
{
    public static Command Create()
    {
        var options = new ServeOptions();
        var testControl = new Option<bool>("--test-control") { Hidden = true };
        var command = new Command(
            "serve", "Run one member of a cluster. The flags have the names of etcd's flags.\nInstead of a flag you "
                + "can set a variable, such as ETCD_SOME_FLAG for --some-flag. A flag has priority over its variable.");
        options.AddTo(command);
        command.Add(testControl);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            ServeSettings settings = options.Read(parsed, EtcdVariables.Present);
            using ILoggerFactory loggers = CreateLoggers(settings);
            return await NodeHost.RunAsync(settings, parsed.GetValue(testControl), loggers, cancellationToken);
        });
        return command;
    }

    private static ILoggerFactory CreateLoggers(ServeSettings settings)
    {
        Console.SetError(new LossyWriter(Console.Error));
        ILoggerFactory loggers = LoggerFactory.Create(
            logging => AddConsole(logging, settings.LogLevel).AddFilter<LedgerProvider>(null, LogLevel.Debug));
        if (settings.Ledger is { } ledger) loggers.AddProvider(CommandLoggers.OpenLedger(ledger, settings.Name));
        return loggers;
    }

    private static ILoggingBuilder AddConsole(ILoggingBuilder logging, string level)
    {
        logging.Services.Configure<ConsoleLoggerOptions>(console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Trace;
            // The node's loop must not wait for a console that nobody reads. The log says later how many lines it has dropped.
            console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
        });
        LogLevel min = level switch
        {
            "debug" => LogLevel.Debug,
            "info" => LogLevel.Information,
            "warn" => LogLevel.Warning,
            "error" => LogLevel.Error,
            _ => LogLevel.Critical,
        };
        return logging
            .SetMinimumLevel(min)
            // Kestrel writes a line for each call of a connection that breaks, and there may be thousands.
            .AddFilter("Microsoft.AspNetCore", min == LogLevel.Information ? LogLevel.Warning : min)
            .AddSimpleConsole(console =>
            {
                console.SingleLine = true;
                console.UseUtcTimestamp = true;
                console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
            });
    }
}
