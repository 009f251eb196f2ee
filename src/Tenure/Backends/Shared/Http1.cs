using System.Globalization;
using System.Net;
using System.Text;

namespace Tenure.Connections;

/// <summary>
/// Writes one HTTP/1.1 request and reads its response, with blocking I/O (RFC 9112). It knows only what a renewal needs,
/// and throws on everything else.
/// </summary>
internal static class Http1
{
    private const int MaxHeadLength = 64 << 10;
    private const int MaxBodyLength = 4 << 20;

    public static void WriteRequest(Stream stream, string method, string target, Dictionary<string, string> headers, byte[] body)
    {
        string[] lines = [$"{method} {target} HTTP/1.1", .. headers.Select(header => $"{header.Key}: {header.Value}")];
        if (lines.Any(line => line.AsSpan().ContainsAny('\r', '\n'))) throw new FormatException("A header contains a line break.");
        stream.Write([.. Encoding.UTF8.GetBytes(string.Join("\r\n", lines) + "\r\n\r\n"), .. body]);
    }

    /// <summary>Reads the status and the headers, and no byte more.</summary>
    public static HttpResponseMessage ReadHead(Stream stream)
    {
        int left = MaxHeadLength;
        if (ReadLine(stream, ref left).Split(' ') is not ["HTTP/1.1" or "HTTP/1.0", var code, ..])
            throw new InvalidDataException("The response is not HTTP/1.1.");
        HttpResponseMessage response = new((HttpStatusCode)int.Parse(code, NumberStyles.None, CultureInfo.InvariantCulture));
        while (ReadLine(stream, ref left).Split(':', 2, StringSplitOptions.TrimEntries) is [var name, var value])
        {
            if (!response.Headers.TryAddWithoutValidation(name, value)) response.Content.Headers.TryAddWithoutValidation(name, value);
        }

        // These do not come from the service, so they must not overtake its response to the usual client.
        if (response.StatusCode is < HttpStatusCode.OK or HttpStatusCode.ProxyAuthenticationRequired) response.EnsureSuccessStatusCode();
        return response;
    }

    public static HttpResponseMessage ReadResponse(Stream stream)
    {
        HttpResponseMessage response = ReadHead(stream);
        using MemoryStream body = new();
        if (response.Headers.TransferEncodingChunked == true) ReadChunks(stream, body);
        else if (response.Content.Headers.NonValidated.Contains("Content-Length"))
            Copy(stream, body, response.Content.Headers.ContentLength ?? -1);
        else ReadToEnd(stream, body);
        response.Content = new ByteArrayContent(body.ToArray());
        return response;
    }

    private static void ReadChunks(Stream stream, MemoryStream body)
    {
        int left = MaxHeadLength;
        while (long.Parse(
            ReadLine(stream, ref left).Split(';')[0],
            NumberStyles.HexNumber,
            CultureInfo.InvariantCulture) is var length and not 0)
        {
            Copy(stream, body, length);
            ReadLine(stream, ref left);
        }
    }

    private static void ReadToEnd(Stream stream, MemoryStream body)
    {
        for (int next; (next = stream.ReadByte()) >= 0; body.WriteByte((byte)next))
        {
            if (body.Length == MaxBodyLength) throw new InvalidDataException("The response is too long.");
        }
    }

    private static void Copy(Stream stream, MemoryStream body, long length)
    {
        if (length < 0 || length > MaxBodyLength - body.Length) throw new InvalidDataException("The response is too long.");
        byte[] part = new byte[length];
        stream.ReadExactly(part);
        body.Write(part);
    }

    private static string ReadLine(Stream stream, ref int left)
    {
        StringBuilder line = new();
        for (int next; (next = stream.ReadByte()) != '\n'; line.Append((char)next))
        {
            if (next < 0) throw new EndOfStreamException();
            if (--left < 0) throw new InvalidDataException("The response's headers are too long.");
        }

        return line.ToString().TrimEnd('\r');
    }
}
