using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>Seeders often log an error and return. If Tenure has caused that error, the step must not count as done.</summary>
internal static class CaughtErrors
{
    private static readonly AsyncLocal<object[]> Flow = new();

    /// <summary>Identifies the innermost step in whose flow the caller runs; null outside any.</summary>
    public static object? CurrentStep => Flow.Value?[^1];

    /// <summary>Runs a step, and throws if an error with an explanation was thrown anywhere in its flow.</summary>
    /// <param name="step">The user's code.</param>
    /// <param name="explain">Returns the fix for an error that Tenure has caused, and null for all others.</param>
    public static async Task RunAsync(Func<Task> step, Func<Exception, string?> explain)
    {
        object flow = new();
        Flow.Value = [.. Flow.Value ?? [], flow];
        InvalidOperationException? first = null;
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        try
        {
            await step();
        }
        catch (Exception) when (first is not null)
        {
            // The explanation has the original error.
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        }

        if (first is not null) throw first;

        void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Flow.Value?.Contains(flow) == true && explain(thrown.Exception) is { } fix) first ??= new(fix, thrown.Exception);
        }
    }
}
