namespace Tenure;

/// <summary>Lets a test choose its size by the kind of run. This file is compiled into each project of this folder.</summary>
internal static class TestRun
{
    /// <summary>Whether this is <c>./test long</c>.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("TENURE_LONG") == "1";

    public static T Choose<T>(T usual, T inLongRun) => IsLong ? inLongRun : usual;
}
