using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// Tokens that the members sign with the cluster's own key, which is in the store. So a login needs no entry of the log,
/// and its token is valid on all members. As in etcd, a token ends when nobody has used it at a member for its lifetime.
/// </summary>
/// <remarks>
/// The token is the time of the login in seconds (8), the revision of the rules (8), the user's name and the signature
/// (32), in base64. The members' clocks must not differ by more than the lifetime.
/// </remarks>
internal sealed class SimpleTokens(TimeProvider time, TimeSpan lifetime) : LoginTokens
{
    private const int HeadLength = 16;
    private const int Longest = 1024;

    private readonly TokenMemory _memory = new(time);

    public override string Issue(Bytes user, AccessRules rules, bool isRecovered)
    {
        byte[] token = new byte[HeadLength + user.Length + HMACSHA256.HashSizeInBytes];
        BinaryPrimitives.WriteInt64BigEndian(token, time.GetUtcNow().ToUnixTimeSeconds());
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(8), rules.Revision);
        user.Span.CopyTo(token.AsSpan(HeadLength));
        int signed = HeadLength + user.Length;
        HMACSHA256.HashData(KeyOf(rules.Users[user], rules, isRecovered), token.AsSpan(0, signed), token.AsSpan(signed));
        return Base64Url.EncodeToString(token);
    }

    public override Caller Recognise(string token, AccessRules rules, bool isRecovered)
    {
        if (_memory.Find(token, rules.TokenKey, lifetime) is { } known) return known;
        if (Open(token, rules, isRecovered) is not { } caller) return Caller.Unproven;
        _memory.Add(token, rules.TokenKey, caller, lifetime);
        return caller;
    }

    /// <summary>The token has no room for the stamp, so the stamp is a part of its key.</summary>
    private static ReadOnlySpan<byte> KeyOf(AccessUser user, AccessRules rules, bool isRecovered) =>
        isRecovered ? HMACSHA256.HashData(rules.TokenKey.Value.Span, StampOf(user)) : rules.TokenKey.Value.Span;

    private Caller? Open(string token, AccessRules rules, bool isRecovered)
    {
        if (token.Length > Longest || !Base64Url.IsValid(token)) return null;
        byte[] bytes = Base64Url.DecodeFromChars(token);
        int signed = bytes.Length - HMACSHA256.HashSizeInBytes;
        if (signed <= HeadLength || rules.TokenKey.Value.IsEmpty) return null;
        if (rules.Users.GetValueOrDefault(new Bytes(bytes[HeadLength..signed])) is not { } user) return null;
        byte[] signature = HMACSHA256.HashData(KeyOf(user, rules, isRecovered), bytes.AsSpan(0, signed));
        if (!CryptographicOperations.FixedTimeEquals(signature, bytes.AsSpan(signed))) return null;

        long age = time.GetUtcNow().ToUnixTimeSeconds() - BinaryPrimitives.ReadInt64BigEndian(bytes);
        if (Math.Abs(age) > lifetime.TotalSeconds) return null;
        return new Caller(user.Name, isRecovered ? user.Since : BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(8)));
    }
}
