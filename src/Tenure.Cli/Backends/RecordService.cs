using System.CommandLine;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>A store that holds each election in a versioned record.</summary>
internal abstract class RecordService(string name, params Option[] where) : ElectionService(name, where)
{
    /// <summary>The variable that replaces <c>--connection</c>, such as <c>TENURE_REDIS</c>.</summary>
    protected virtual string ConnectionVariable => $"TENURE_{Name.ToUpperInvariant()}";

    public override LeaderElection Open(
        ParseResult parsed, string election, LeaderElectionOptions? options, ILoggerFactory? loggers = null)
    {
        RecordElectionOptions store = StoreOptions(parsed);
        if (options is null) store.AttemptTimeout = OneShotTimeout;
        try
        {
            loggers ??= new ErrorLog(Console.Error);
            options ??= ClockFlag.OptionsOf(parsed);
            return RecordElection.Create(election, Records(parsed), store, options, timeProvider: null, loggers);
        }
        catch (OptionsValidationException exception)
        {
            throw new UsageException($"--backend {Name}: {string.Join("; ", exception.Failures)}");
        }
    }

    /// <summary>
    /// Returns the function that opens a record by its name. It sends nothing yet, and the store's client lives as
    /// long as the process.
    /// </summary>
    /// <exception cref="CommandFailedException">An option or a variable is wrong.</exception>
    protected abstract Func<string, IVersionedObject> Records(ParseResult parsed);

    protected virtual RecordElectionOptions StoreOptions(ParseResult parsed) => new();

    /// <summary>Passes the value of <c>--key-prefix</c>, if there is one, to a setter that validates it.</summary>
    protected static void SetKeyPrefix(ParseResult parsed, Action<string> set)
    {
        try
        {
            if (parsed.GetValue(KeyPrefix) is { } prefix) set(prefix);
        }
        catch (ArgumentException exception)
        {
            throw new UsageException($"--key-prefix: {exception.Message}");
        }
    }

    /// <summary>The value of <c>--connection</c>, or of <see cref="ConnectionVariable"/>.</summary>
    /// <exception cref="CommandFailedException">Neither is set.</exception>
    protected string ConnectionString(ParseResult parsed) =>
        parsed.GetValue(Connection)
        ?? PlaceVariable.Read(ConnectionVariable)
        ?? throw new UsageException($"--backend {Name}: set --connection or {ConnectionVariable} to the connection string");
}
