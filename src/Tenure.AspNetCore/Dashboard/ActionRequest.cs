using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>
/// The body of an operator's request. Names are not in the path, where proxies and routing would alter them.
/// </summary>
internal sealed record ActionRequest(
    string? Name,
    string? Set,
    string? Expected,
    string? Tick,
    string? NewName,
    string? Member,
    string? Key,
    Guid? Id,
    int? Seat,
    int? Count,
    int? Partition,
    long? Token,
    RepairChoices? Choices,
    string? Plan,
    long? FailedUntil,
    string? From,
    string? To,
    string? Search,
    string? Action,
    bool AllowRepeats)
{
    private const int MaxBytes = 16 * 1024;

    /// <summary>A time without an offset is refused, because the replica's zone need not be the user's.</summary>
    private static readonly string[] TickFormats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'"];

    /// <exception cref="RefusalException">The request is malformed, or another site may have forged it.</exception>
    public static async Task<ActionRequest> ReadAsync(HttpRequest request)
    {
        // No form can send this type, and another site's script needs the application's consent through CORS.
        if (!request.HasJsonContentType())
            throw new RefusalException(StatusCodes.Status415UnsupportedMediaType, "Send the type application/json.");

        byte[] body = new byte[MaxBytes + 1];
        int length = await request.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false);
        if (length > MaxBytes)
            throw new RefusalException(StatusCodes.Status413PayloadTooLarge, $"The body exceeds {MaxBytes} bytes.");
        try
        {
            return JsonSerializer.Deserialize(body.AsSpan(0, length), ApplicationJson.Default.ActionRequest)
                ?? throw Missing("name");
        }
        catch (JsonException exception)
        {
            throw RefusalException.BadRequest($"The body has invalid JSON, or a wrong field, at {exception.Path}.");
        }
    }

    public static RefusalException Missing(string field) =>
        RefusalException.BadRequest($"The request needs '{field}'.");

    public DateTimeOffset ParseTick() => ParseTime(Tick, "tick");

    public DateTimeOffset? ParseFrom() => string.IsNullOrWhiteSpace(From) ? null : ParseTime(From, "from");

    public DateTimeOffset? ParseTo() => string.IsNullOrWhiteSpace(To) ? null : ParseTime(To, "to");

    /// <summary>Returns the action with its arguments, for the log.</summary>
    public string Describe(string action)
    {
        string?[] options = [Labeled("from", From), Labeled("to", To), Labeled("search", Search), AllowRepeats ? "with repeats" : null];
        object?[] parts = [action, Tick, NewName, Member, Key, Count, Partition, Token, Choices, .. options];
        return OneLine.Of(string.Join(' ', parts.OfType<object>()));

        static string? Labeled(string label, string? value) => string.IsNullOrWhiteSpace(value) ? null : $"{label} {value}";
    }

    private static DateTimeOffset ParseTime(string? text, string field) =>
        DateTimeOffset.TryParseExact(text?.Trim(), TickFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw RefusalException.BadRequest($"'{field}' must be a time with its offset, as in 2027-01-31T02:30:00+01:00.");
}
