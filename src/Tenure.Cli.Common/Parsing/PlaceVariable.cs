namespace Tenure.Cli.Parsing;

/// <summary>
/// Environment variables that name a service. A variable that is set but empty is refused, because it is probably a
/// mistake in a script. Otherwise the candidate would use another service and lead there alone.
/// </summary>
internal static class PlaceVariable
{
    public static bool IsSet(string name) => Environment.GetEnvironmentVariable(name) is not null;

    /// <summary>Returns the value; null if the variable is not set.</summary>
    /// <exception cref="CommandFailedException">The variable is set but empty.</exception>
    public static string? Read(string name) => Problem(name) is { } problem
        ? throw new UsageException(problem)
        : Environment.GetEnvironmentVariable(name);

    /// <summary>What is wrong with the variable, in one line; null if nothing is.</summary>
    public static string? Problem(string name) => IsSet(name) && string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(name))
        ? $"{name} is set but empty; set it to the servers' addresses, or unset it"
        : null;
}
