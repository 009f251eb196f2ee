using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Http;

namespace Tenure.Server.Dashboard;

/// <summary>
/// The page, as one file with its style and its script. The browser runs only this script, and asks no other server for
/// anything.
/// </summary>
internal sealed class PageFile
{
    private readonly string _html;
    private readonly string _policy;

    private PageFile(string html, string policy) => (_html, _policy) = (html, policy);

    public static PageFile Load()
    {
        string style = Read("dashboard.css");
        string script = Read("dashboard.js") + Read("groups.js");
        string html = Read("dashboard.html").Replace("{style}", style, StringComparison.Ordinal)
            .Replace("{script}", script, StringComparison.Ordinal);
        string policy = $"default-src 'none'; style-src {HashOf(style)}; script-src {HashOf(script)}; connect-src 'self'; img-src data:; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        return new PageFile(html, policy);
    }

    /// <summary>
    /// Responds to browsers. Everybody else gets etcd's response, because some programs find out in this way what they talk
    /// to.
    /// </summary>
    public Task RespondAsync(HttpContext http)
    {
        if (!$"{http.Request.Headers.Accept}".Contains("text/html", StringComparison.OrdinalIgnoreCase)) return http.RespondNotFoundAsync();
        IHeaderDictionary headers = http.Response.Headers;
        headers.ContentSecurityPolicy = _policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-cache";
        headers.Vary = "Accept";
        return http.RespondAsync(StatusCodes.Status200OK, "text/html; charset=utf-8", _html);
    }

    private static string HashOf(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    private static string Read(string name)
    {
        using Stream file = typeof(PageFile).Assembly.GetManifestResourceStream(name)!;
        using StreamReader reader = new(file);
        return reader.ReadToEnd();
    }
}
