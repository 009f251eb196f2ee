using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>Where a request is forwarded or redirected to.</summary>
/// <param name="Address">The address of the leader or the owner.</param>
/// <param name="Path">What follows the address.</param>
/// <param name="Prefix">The value of <c>X-Forwarded-Prefix</c>.</param>
internal sealed record Destination(Uri Address, PathString Path, PathString Prefix)
{
    /// <summary>Whether the receiver gets the path that has arrived, instead of what the sender's middleware has made of it.</summary>
    public bool RestoresPath { get; init; }

    /// <summary>The URL without a query.</summary>
    public string Url => Path.HasValue ? Address.AbsoluteUri.TrimEnd('/') + Encode(Path.Value) : Address.AbsoluteUri;

    /// <summary>Keeps the query's encoding. Uri would escape some characters, which can exceed the receiver's limit.</summary>
    public Uri UriWith(QueryString query)
    {
        string text = query.ToUriComponent();
        Uri canonical = new(Url + text);
        bool needsEscaping = text.AsSpan().ContainsAnyExceptInRange('!', '~');
        if (needsEscaping || canonical.Query == text) return canonical;
        UriCreationOptions asItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };
        return new Uri(canonical.GetLeftPart(UriPartial.Path) + text, asItIs);
    }

    public static Destination WithoutPathBase(HttpRequest request, Uri address) =>
        new(address, request.Path, request.PathBase);

    /// <summary>
    /// Restores what middleware has moved from the path to the path base, because the receiver's will move it again.
    /// The part with which an address ends belongs to the replica, and is not repeated.
    /// </summary>
    public static Destination WithPathBase(HttpRequest request, Uri address, Uri? ownAddress)
    {
        PathString arrived = Arrival.Of(request.HttpContext).Path;
        if (!request.PathBase.HasValue || arrived == request.Path) return WithoutPathBase(request, address);

        string pathBase = request.PathBase.Value;
        int movedLength = Overlap(pathBase, arrived);
        PathString moved = new(pathBase[^movedLength..]);
        int inAddress = Math.Max(Overlap(PathOf(address), moved), Overlap(PathOf(ownAddress), moved));
        if (inAddress == movedLength) return WithoutPathBase(request, address);

        PathString path = new(moved.Value![inAddress..] + request.Path.Value);
        return new Destination(address, path, new PathString(pathBase[..^movedLength]));
    }

    private static string PathOf(Uri? address) => Uri.UnescapeDataString(address?.AbsolutePath ?? "").TrimEnd('/');

    /// <summary>Returns the length of the most segments that end the first path and begin the second.</summary>
    private static int Overlap(string first, PathString second)
    {
        for (int at = 0; at < first.Length; at++)
        {
            if (first[at] == '/' && second.StartsWithSegments(new PathString(first[at..]))) return first.Length - at;
        }

        return 0;
    }

    /// <summary>
    /// Encodes a path for the receiver. The server has decoded everything but slashes. <see cref="PathString"/> does not encode a percent
    /// sign before two hexadecimal digits, so the receiver would decode the key <c>%41</c> again, and serve the key <c>A</c>.
    /// </summary>
    private static string Encode(string path)
    {
        string escaped = path.Replace("%", "%25", StringComparison.Ordinal)
            .Replace("%252F", "%2F", StringComparison.Ordinal)
            .Replace("%252f", "%2f", StringComparison.Ordinal);
        return new PathString(escaped).ToUriComponent();
    }
}
