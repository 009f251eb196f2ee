using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Tenure.Startup;

/// <summary>
/// Hides Tenure's tables from EF Core's <c>EnsureCreated</c>, in the step that creates this object. That method silently skips a
/// database with any table, and the step's own lease may have created one.
/// </summary>
/// <remarks>Only the diagnostic events reach a context without a fence, and they need no reference to EF Core.</remarks>
internal sealed class EmptyDatabaseQuery : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string Source = "Microsoft.EntityFrameworkCore";
    private const string CommandExecuting = $"{Source}.Database.Command.CommandExecuting";

    private readonly object? _step = CaughtErrors.CurrentStep;
    private readonly ConcurrentStack<IDisposable> _subscriptions = [];

    public EmptyDatabaseQuery() => _subscriptions.Push(DiagnosticListener.AllListeners.Subscribe(this));

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == Source) _subscriptions.Push(value.Subscribe(this, name => name == CommandExecuting));
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "EF Core cannot create a database in a trimmed program.")]
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Key != CommandExecuting || CaughtErrors.CurrentStep != _step || value.Value is not { } data) return;
        if (data.GetType().GetProperty("Command")?.GetValue(data) is not DbCommand command) return;
        if ($"{data.GetType().GetProperty("ExecuteMethod")?.GetValue(data)}" == nameof(command.ExecuteScalar)) Rewrite(command);
    }

    /// <summary>Changes the command only if it is the query of <c>EnsureCreated</c>.</summary>
    public static void Rewrite(DbCommand command)
    {
        foreach ((string condition, string name) in SqlProviders.All.Select(provider => provider.AnyTableQuery))
        {
            string withoutOwn = $"{name} NOT LIKE 'tenure!_%' ESCAPE '!' AND {condition}";
            command.CommandText = command.CommandText.Replace(condition, withoutOwn, StringComparison.Ordinal);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose()
    {
        while (_subscriptions.TryPop(out IDisposable? subscription)) subscription.Dispose();
    }
}
