using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// Tokens that others can check, too: JSON Web Tokens with the claims that etcd gives them, `username`, `revision` and
/// `exp`, and with the password's stamp. They end at their time, whether they are used or not.
/// </summary>
internal sealed class SignedTokens(JwtSigner signer, TimeSpan lifetime, TimeProvider time) : LoginTokens
{
    private const int Longest = 8192;
    private const string StampClaim = "stamp";

    private readonly TokenMemory _memory = new(time);
    private readonly string _header = Base64Url.EncodeToString(Encoding.UTF8.GetBytes($$"""{"alg":"{{signer.Method}}","typ":"JWT"}"""));

    public override string? Issue(Bytes user, AccessRules rules, bool isRecovered)
    {
        if (!signer.CanSign) return null;
        ArrayBufferWriter<byte> claims = new();
        using (Utf8JsonWriter json = new(claims))
        {
            json.WriteStartObject();
            json.WriteNumber("exp", (time.GetUtcNow() + lifetime).ToUnixTimeSeconds());
            json.WriteNumber("revision", rules.Revision);
            json.WriteString("username", user.Span);
            json.WriteBase64String(StampClaim, StampOf(rules.Users[user]));
            json.WriteEndObject();
        }

        string signed = $"{_header}.{Base64Url.EncodeToString(claims.WrittenSpan)}";
        return $"{signed}.{Base64Url.EncodeToString(signer.Sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    public override Caller Recognise(string token, AccessRules rules, bool isRecovered)
    {
        if (_memory.Find(token, default, renewal: null) is { } known) return known;
        if (token.Length > Longest || token.Split('.') is not [var header, var claims, var signature]) return Caller.Unproven;
        if (Decode(header) is not { } head || Decode(claims) is not { } body || Decode(signature) is not { } mark) return Caller.Unproven;
        if (!IsOfMethod(head) || !signer.Verify(Encoding.UTF8.GetBytes($"{header}.{claims}"), mark)) return Caller.Unproven;
        if (Read(body, rules, isRecovered) is not var (caller, left)) return Caller.Unproven;
        _memory.Add(token, default, caller, left);
        return caller;
    }

    private static byte[]? Decode(string part) => Base64Url.IsValid(part) ? Base64Url.DecodeFromChars(part) : null;

    /// <summary>A token must name the server's own method. Otherwise its sender could choose one that anybody can sign with.</summary>
    private bool IsOfMethod(byte[] header)
    {
        using JsonDocument? json = Parse(header);
        return json is not null && json.RootElement.TryGetProperty("alg", out JsonElement method)
            && method.ValueKind == JsonValueKind.String && method.ValueEquals(signer.Method);
    }

    /// <summary>Returns the caller, and for how long the token is still valid; null if it is not.</summary>
    private (Caller Caller, TimeSpan Left)? Read(byte[] claims, AccessRules rules, bool isRecovered)
    {
        using JsonDocument? json = Parse(claims);
        if (json is null) return null;
        JsonElement all = json.RootElement;
        if (!all.TryGetProperty("username", out JsonElement name) || name.ValueKind != JsonValueKind.String) return null;
        if (Number(all, "revision") is not { } revision || revision is < 0 or > long.MaxValue / 2) return null;
        double now = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalSeconds;
        double left = Math.Min((Number(all, "exp") ?? double.MaxValue) - now, TimeSpan.FromDays(1).TotalSeconds);
        if (left <= 0 || Number(all, "nbf") > now || name.GetString() is not { Length: > 0 } user) return null;
        if (all.TryGetProperty(StampClaim, out JsonElement stamp))
        {
            return rules.Users.GetValueOrDefault(Bytes.Utf8(user)) is { } known && IsStampOf(known, stamp)
                ? (new Caller(known.Name, known.Since), TimeSpan.FromSeconds(left))
                : null;
        }

        // A member that cannot sign relies on another issuer, which may know no stamps. Its clients cannot log in again.
        if (isRecovered && signer.CanSign) return null;
        return (new Caller(Bytes.Utf8(user), (long)revision), TimeSpan.FromSeconds(left));
    }

    private static bool IsStampOf(AccessUser user, JsonElement stamp) =>
        stamp.ValueKind == JsonValueKind.String && stamp.ValueEquals(Convert.ToBase64String(StampOf(user)));

    private static double? Number(JsonElement claims, string name) =>
        claims.TryGetProperty(name, out JsonElement claim) && claim.ValueKind == JsonValueKind.Number
            && claim.TryGetDouble(out double number) ? number : null;

    private static JsonDocument? Parse(byte[] text)
    {
        try
        {
            JsonDocument json = JsonDocument.Parse(text);
            if (json.RootElement.ValueKind == JsonValueKind.Object) return json;
            json.Dispose();
        }
        catch (JsonException)
        {
            // It is no token.
        }

        return null;
    }
}
