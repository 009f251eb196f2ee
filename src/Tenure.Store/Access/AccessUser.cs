namespace Tenure.Store;

/// <summary>A user with the names of its roles, which are in order.</summary>
/// <param name="Password">What the server needs to recognise the password. The store does not interpret it.</param>
/// <param name="HasNoPassword">The user never logs in with a password, only with a certificate.</param>
/// <param name="Since">The revision of the rules that made the user, or changed its password.</param>
internal sealed record AccessUser(Bytes Name, Secret Password, bool HasNoPassword, long Since, IReadOnlyList<Bytes> Roles)
{
    public bool IsRoot => Roles.Contains(AccessRules.Root);
}
