namespace Tenure.Cli.Output;

/// <summary>Writes a warning to the operator. The command continues after it.</summary>
internal static class Warning
{
    public static void Say(string text) => Console.Error.WriteLine($"tenure: warning: {OneLine.Of(text)}");
}
