namespace Tenure.Store;

/// <summary>Who requests something while users are enabled. Commands carry it in the log.</summary>
/// <param name="User">The user's name. It is empty for the callers that are no users.</param>
/// <param name="KnownAt">The revision of the <see cref="AccessRules"/> at which the user has proven who it is. If its
/// password has changed since, the proof no longer counts.</param>
internal sealed record Caller(Bytes User, long KnownAt)
{
    /// <summary>The server itself, which may do everything.</summary>
    public static readonly Caller Server = new(Bytes.Empty, -1);

    /// <summary>Somebody who has not said who it is.</summary>
    public static readonly Caller Anonymous = new(Bytes.Empty, 0);

    /// <summary>Somebody with a token that is not valid, or no longer.</summary>
    public static readonly Caller Unproven = new(Bytes.Empty, -2);

    /// <summary>Whether a certificate has proven the name. It counts whatever happens to the user's password.</summary>
    public bool IsCertified => KnownAt == long.MaxValue;

    public static Caller Certified(string name) => name.Length == 0 ? Anonymous : new(Bytes.Utf8(name), long.MaxValue);
}
