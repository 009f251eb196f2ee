using System.Data.Common;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>Recognizes an error with which Tenure says what a run cannot do, and what to do instead.</summary>
internal static class Refusal
{
    /// <summary>A refusal mentions one of these, in any case.</summary>
    private static readonly string[] WaysOut =
    [
        "AddJob", "Leadership.Suppress", "ExecuteUnfencedAsync", "ExecuteFencedAsync", "BeginTransaction", "SaveChanges",
        "ChangeTracker.Clear", "RunAtStartup", "inject", "register", "a command of its own", "the same command", "one command",
        "open it first",
    ];

    /// <summary>The errors of these libraries can have the same words.</summary>
    private static readonly string[] Libraries = ["Microsoft.", "Microting.", "Npgsql", "MySqlConnector", "Dapper", "System.Data"];

    /// <summary>EF Core wraps what a save throws.</summary>
    public static bool IsIn(Exception? error) => error is not null && (Is(error) || IsIn(error.InnerException));

    private static bool Is(Exception error) => error is not DbException
        && !Libraries.Any(library => error.Source?.StartsWith(library, StringComparison.Ordinal) == true)
        && error.Message.Contains(" cannot ", StringComparison.Ordinal)
        && WaysOut.Any(way => error.Message.Contains(way, StringComparison.OrdinalIgnoreCase));
}
