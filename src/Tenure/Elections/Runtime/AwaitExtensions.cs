using System.Runtime.CompilerServices;

namespace Tenure;

internal static class AwaitExtensions
{
    /// <summary>Awaits the end of a task, and ignores its exception. The caller continues on its own scheduler.</summary>
    public static ConfiguredTaskAwaitable SuppressThrowing(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
}
