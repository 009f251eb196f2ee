namespace Tenure.Cli.Output;

/// <summary>Writes measured values for people.</summary>
internal static class Figures
{
    private const double Kibi = 1024;

    public static string Text(this TimeSpan time) => time.TotalMilliseconds switch
    {
        < 10 and > -10 => $"{time.TotalMilliseconds:0.#} ms",
        < 2000 and > -2000 => $"{time.TotalMilliseconds:0} ms",
        < 120_000 and > -120_000 => $"{time.TotalSeconds:0.#} s",
        _ => $"{time.TotalHours:0.#} h",
    };

    public static string Size(double bytes) => bytes switch
    {
        < Kibi * Kibi => $"{bytes / Kibi:0.#} KiB",
        < Kibi * Kibi * Kibi => $"{bytes / Kibi / Kibi:0.#} MiB",
        _ => $"{bytes / Kibi / Kibi / Kibi:0.##} GiB",
    };

    /// <summary>"1 lease", "2 leases".</summary>
    public static string Count(long count, string one) => count == 1 ? $"1 {one}" : $"{count} {one}s";

    public static string Names(IEnumerable<string> names) => string.Join(", ", names);
}
