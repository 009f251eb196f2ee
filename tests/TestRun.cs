namespace Tenure;

// Lets a test choose its size by the kind of run. This file is compiled into each project of this folder. It has no XML
// comments, because the generator of OpenAPI fails if two assemblies document the same type.
internal static class TestRun
{
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("TENURE_LONG") == "1";

    public static T Choose<T>(T usual, T inLongRun) => IsLong ? inLongRun : usual;
}
