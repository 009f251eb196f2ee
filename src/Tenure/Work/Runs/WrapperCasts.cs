namespace Tenure;

/// <summary>The application's casts of a fenced connection, command or reader to the class of its driver.</summary>
internal static class WrapperCasts
{
    /// <summary>Only the runtime's message names the class of the object.</summary>
    public static bool Is(Exception error) =>
        error is InvalidCastException && error.Message.Contains($"'{nameof(Tenure)}.", StringComparison.Ordinal);

    /// <summary>Returns an error that names the way out; null for any other cast.</summary>
    public static InvalidOperationException? Explain(InvalidCastException cast, WorkServices? services) =>
        services?.FencesConnections != true || !Is(cast) ? null : new(
            $"A job or a work cannot cast its fenced connection, command or reader to the driver's class. {cast.Message} Use a "
            + "context's GetDbConnection(), or inject the driver's own class, which is not fenced.",
            cast);
}
