namespace Tenure.Peers.Features;

/// <summary>The command line of the command <c>features</c>.</summary>
/// <param name="Size">The only size to measure; null for each feature's own two.</param>
internal sealed record FeatureSettings(string[] Features, string[] Databases, int Runs = 3, int? Size = null)
{
    private static readonly string[] AllFeatures = [.. FeatureComparison.Features.Keys];

    public static string Usage =>
        $"features [--only {string.Join(',', AllFeatures)}] [--on {string.Join(',', Database.Kinds)}] [--runs N] [--size N]";

    /// <summary>Returns null if the arguments are not valid.</summary>
    public static FeatureSettings? Parse(string[] flags) => new FeatureSettings(AllFeatures, Database.Kinds).With(flags);

    private static string[]? Among(string[] known, string list) => list.Split(',') is var names && names.All(known.Contains) ? names : null;

    private FeatureSettings? With(string[] flags) => flags switch
    {
        [] => this,
        ["--only", var list, .. var rest] when Among(AllFeatures, list) is { } names => (this with { Features = names }).With(rest),
        ["--on", var list, .. var rest] when Among(Database.Kinds, list) is { } names => (this with { Databases = names }).With(rest),
        ["--runs", var text, .. var rest] when int.TryParse(text, out int runs) && runs > 0 => (this with { Runs = runs }).With(rest),
        ["--size", var text, .. var rest] when int.TryParse(text, out int size) && size > 0 => (this with { Size = size }).With(rest),
        _ => null,
    };
}
