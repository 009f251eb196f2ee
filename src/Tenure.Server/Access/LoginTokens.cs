using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// Gives tokens to users that have proven who they are, and recognises the tokens of all members. A token contains the
/// revision of the rules at the login, and is no longer valid when the user's password has changed since.
/// </summary>
/// <remarks>
/// A recovery takes the revision of the rules back, so there the revision does not prove which password was given. A
/// recovered cluster therefore requires the password's stamp. Others do not, because members of commit 8227fb2 know no
/// stamps (ADR 76).
/// </remarks>
internal abstract class LoginTokens
{
    /// <summary>etcd's lifetime of a token.</summary>
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(5);

    /// <summary>Returns a new token, or null if this server can only recognise them.</summary>
    public abstract string? Issue(Bytes user, AccessRules rules, bool isRecovered);

    /// <summary>Returns the user of a token, or <see cref="Caller.Unproven"/>.</summary>
    public abstract Caller Recognise(string token, AccessRules rules, bool isRecovered);

    /// <summary>Identifies one setting of a password. The salt is secret, so the stamp does not help to guess the password.</summary>
    protected static byte[] StampOf(AccessUser user) =>
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{user.Since} {user.Password.Value}")));
}
