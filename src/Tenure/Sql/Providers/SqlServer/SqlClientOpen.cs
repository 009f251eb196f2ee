using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tenure;

/// <summary>Lets a connection of SqlClient be closed inside the event that reports its opening.</summary>
/// <remarks>
/// Close waits for a pending OpenAsync, which waits for the event's handler. But an opening that did not have to wait leaves
/// the connection open when the handler throws, so that one must be closed. No public member distinguishes the two.
/// </remarks>
internal static class SqlClientOpen
{
    /// <summary>Refers to the pending OpenAsync. The driver itself clears it when the handler has returned or thrown.</summary>
    private const string PendingField = "_currentCompletion";

    private const int MaxWrappers = 4;

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Keeps Close from waiting, also when the driver calls it after a fatal error. Returns false for an unknown driver.</summary>
    public static bool TryAllowClose(DbConnection connection) => TryAllowClose(connection, MaxWrappers);

    public static void Close(DbConnection connection)
    {
        if (TryAllowClose(connection))
        {
            connection.Close();
            return;
        }

        // If this call waits for an OpenAsync, the driver closes the connection itself when the handler throws.
        TaskCompletionSource started = new();
        Task closing = Task.Factory.StartNew(
            () =>
            {
                started.SetResult();
                connection.Close();
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        started.Task.Wait();
        Task.WaitAny([closing], CloseTimeout);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the field's metadata, the driver counts as unknown.")]
    private static bool TryAllowClose(DbConnection connection, int wrappers)
    {
        for (Type? type = connection.GetType(); type is not null; type = type.BaseType)
        {
            foreach (FieldInfo field in type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                if (wrappers > 0 && field.GetValue(connection) is DbConnection inner && TryAllowClose(inner, wrappers - 1)) return true;
                if (type.Name != "SqlConnection" || field.Name != PendingField) continue;
                field.SetValue(connection, null);
                return true;
            }
        }

        return false;
    }
}
