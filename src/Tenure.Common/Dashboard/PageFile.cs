using System.Security.Cryptography;
using System.Text;

namespace Tenure.Dashboard;

/// <summary>
/// The page, as one file with its style and its script. The browser runs only this script, and asks no other server for
/// anything.
/// </summary>
internal sealed class PageFile
{
    public const string ContentType = "text/html; charset=utf-8";

    /// <param name="source">The name of the script that knows where the data comes from.</param>
    private PageFile(string source)
    {
        string[] scripts =
            ["common", "jobs", "details", "output", "groups", "names", "elections", "replicas", "actions", "repair", source, "dashboard"];
        string script = string.Join('\n', scripts.Select(name => Read($"{name}.js")));
        string style = Read("dashboard.css");
        Html = Read("dashboard.html")
            .Replace("{source}", source, StringComparison.Ordinal)
            .Replace("{style}", style, StringComparison.Ordinal)
            .Replace("{script}", script, StringComparison.Ordinal);
        string policy = $"default-src 'none'; style-src {HashOf(style)}; script-src {HashOf(script)}; "
            + "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        Headers =
        [
            ("Content-Security-Policy", policy),
            ("X-Content-Type-Options", "nosniff"),
            ("X-Frame-Options", "DENY"),
            ("Referrer-Policy", "no-referrer"),
            ("Cache-Control", "no-cache"),
        ];
    }

    /// <summary>The page of <c>tenure serve</c>.</summary>
    public static PageFile Cluster => field ??= new("cluster");

    /// <summary>The page of <c>MapTenure</c>.</summary>
    public static PageFile Application => field ??= new("application");

    /// <summary>The headers of the responses with the page's data.</summary>
    public static IReadOnlyList<(string Name, string Value)> DataHeaders { get; } =
        [("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff")];

    public string Html { get; }

    public IReadOnlyList<(string Name, string Value)> Headers { get; }

    private static string HashOf(string text) =>
        $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    private static string Read(string name)
    {
        using Stream file = typeof(PageFile).Assembly.GetManifestResourceStream(name)!;
        using StreamReader reader = new(file);
        return reader.ReadToEnd();
    }
}
